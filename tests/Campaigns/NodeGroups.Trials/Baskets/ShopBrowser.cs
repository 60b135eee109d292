using System.Net;
using System.Text.RegularExpressions;

namespace NodeGroups.Trials;

/// <summary>One browser at the shop of <c>samples/Deployment</c>. It makes one request at a time.</summary>
/// <param name="http">A client from <see cref="CreateClient"/>, which many browsers can share.</param>
internal sealed partial class ShopBrowser(HttpClient http)
{
    private readonly CookieContainer _cookies = new();
    private string _token = "";

    public static HttpClient CreateClient() =>
        new(new SocketsHttpHandler { UseProxy = false, UseCookies = false, AllowAutoRedirect = false });

    /// <summary>Returns a browser that keeps today's cookies, as a thief would.</summary>
    public ShopBrowser Copy()
    {
        ShopBrowser copy = new(http);
        foreach (Cookie cookie in _cookies.GetAllCookies())
        {
            copy._cookies.Add(new Cookie(cookie.Name, cookie.Value, cookie.Path, cookie.Domain));
        }

        return copy;
    }

    /// <exception cref="HttpRequestException">There is no answer, or it has another status than 200.</exception>
    public async Task<Page> OpenAsync(Uri site, CancellationToken end = default)
    {
        string html = await GetAsync(site, "/shop", end);
        _token = Token().Match(html).Groups[1].Value;
        return new Page(
            User().Match(html) is { Success: true } user ? user.Groups[1].Value : null,
            [.. Item().Matches(html).Select(static item => item.Groups[1].Value)]);
    }

    /// <inheritdoc cref="OpenAsync"/>
    public Task<string> GetAsync(Uri site, string path, CancellationToken end = default) =>
        SendAsync(new Uri(site, path), form: null, end);

    public Task SignInAsync(Uri site, string name, CancellationToken end = default) =>
        SubmitAsync(site, "sign-in", new() { ["name"] = name }, end);

    public Task AddAsync(Uri site, string item, CancellationToken end = default) =>
        SubmitAsync(site, "basket", new() { ["item"] = item }, end);

    public Task SignOutAsync(Uri site, CancellationToken end = default) => SubmitAsync(site, "sign-out", [], end);

    [GeneratedRegex("name=\"__RequestVerificationToken\" value=\"([^\"]*)")]
    private static partial Regex Token();

    [GeneratedRegex("<b>([^<]*)")]
    private static partial Regex User();

    [GeneratedRegex("<li>([^<]*)")]
    private static partial Regex Item();

    /// <summary>Sends a form of the page that was opened last.</summary>
    private async Task SubmitAsync(Uri site, string action, Dictionary<string, string> fields, CancellationToken end)
    {
        fields["__RequestVerificationToken"] = _token;
        using FormUrlEncodedContent form = new(fields);
        await SendAsync(new Uri(site, $"/shop/{action}"), form, end);
    }

    private async Task<string> SendAsync(Uri address, HttpContent? form, CancellationToken end)
    {
        using HttpRequestMessage request = new(form is null ? HttpMethod.Get : HttpMethod.Post, address) { Content = form };
        request.Headers.TryAddWithoutValidation("Cookie", _cookies.GetCookieHeader(address));
        using HttpResponseMessage response = await http.SendAsync(request, end);

        // An accepted form leads back to the page. A demand to sign in has a query.
        bool isAccepted = form is null ? response.IsSuccessStatusCode : response.Headers.Location?.OriginalString == "/shop";
        if (!isAccepted)
        {
            throw new HttpRequestException($"{address} has answered {response.StatusCode}.", inner: null, response.StatusCode);
        }

        foreach (string cookie in response.Headers.TryGetValues("Set-Cookie", out IEnumerable<string>? set) ? set : [])
        {
            _cookies.SetCookies(address, cookie);
        }

        return await response.Content.ReadAsStringAsync(end);
    }

    /// <param name="User">Who is signed in; null if nobody is.</param>
    /// <param name="Basket">The items in the order of their addition.</param>
    internal sealed record Page(string? User, string[] Basket);
}
