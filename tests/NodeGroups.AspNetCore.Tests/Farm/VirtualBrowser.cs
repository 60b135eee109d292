using System.Net;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.TestHost;
using NodeGroups.Testing;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>A browser with cookies, behind a proxy that asks the running hosts in turn.</summary>
internal sealed class VirtualBrowser(TestCluster cluster)
{
    private static readonly Uri s_site = new("http://shop.test");

    private readonly CookieContainer _cookies = new();
    private string _page = "";
    private int _turn;

    public static TestServer ServerOf(TestHost host) => (TestServer)host.Get<IServer>();

    public Task<string> OpenAsync(string path) => SendAsync(HttpMethod.Get, path, content: null);

    /// <summary>Sends a form of the page that is open, or of an earlier page.</summary>
    public Task<string> SubmitAsync(string path, string field, string text, string? page = null)
    {
        IEnumerable<KeyValuePair<string, string>> hidden = (page ?? _page).Split("type=\"hidden\"").Skip(1)
            .Select(static input => input.Split('"')).Select(static parts => KeyValuePair.Create(parts[1], parts[3]))
            .Distinct();
        return SendAsync(HttpMethod.Post, path, new FormUrlEncodedContent([new(field, text), .. hidden]));
    }

    private async Task<string> SendAsync(HttpMethod method, string path, HttpContent? content)
    {
        TestHost[] running = [.. cluster.Hosts.Where(static host => host.IsRunning)];
        using HttpMessageInvoker client = new(ServerOf(running[_turn++ % running.Length]).CreateHandler());
        using HttpRequestMessage request = new(method, new Uri(s_site, path)) { Content = content };
        request.Headers.TryAddWithoutValidation("Cookie", _cookies.GetCookieHeader(s_site));
        using HttpResponseMessage response = await client.SendAsync(request, CancellationToken.None);
        foreach (string cookie in response.Headers.TryGetValues("Set-Cookie", out IEnumerable<string>? cookies) ? cookies : [])
        {
            // Without its expiry, which the container would compare with the real date.
            _cookies.SetCookies(s_site, cookie.Split(';')[0]);
        }

        return _page = response.Headers.Location is { } next
            ? await OpenAsync(next.OriginalString)
            : await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }
}
