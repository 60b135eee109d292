using System.Diagnostics;
using System.Net;

namespace NodeGroups.Browser.Tests;

/// <summary>The proxy of samples/Gateway, whose instances are real processes.</summary>
[Category("ReleaseCheck")]
public sealed class GatewayTests
{
    [Test]
    public async Task No_request_should_fail_in_a_rolling_restart_and_a_limit_should_outlast_it()
    {
        using LaunchedSample sample = new("Gateway");
        using HttpClient client = new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = await sample.ReadAddressAsync() };

        Stopwatch watch = Stopwatch.StartNew();
        Task replacing = sample.ReplaceAllAsync();
        (HttpStatusCode Page, HttpStatusCode Search)[][] answers = await Task.WhenAll(Enumerable.Range(0, 4).Select(BrowseAsync));
        await replacing;

        TestContext.Out.WriteLine($"{2 * answers.Sum(static user => user.Length)} requests");
        Assert.That(answers.SelectMany(static user => user).Select(static answer => answer.Page), Is.All.EqualTo(HttpStatusCode.OK));

        // The sample allows ten searches per minute, and on a busy machine the restarts take longer than that.
        // An owner can also reply too late there, which admits single requests. A lost count admits ten.
        int windows = (int)watch.Elapsed.TotalMinutes + 1;
        Assert.That(
            answers.Select(static user => user.Count(static answer => answer.Search == HttpStatusCode.OK)),
            Is.All.InRange(10, (10 * windows) + 4));

        async Task<(HttpStatusCode, HttpStatusCode)[]> BrowseAsync(int user)
        {
            List<(HttpStatusCode, HttpStatusCode)> statuses = [];
            while (!replacing.IsCompleted)
            {
                statuses.Add((await GetAsync("/"), await GetAsync($"/search?user={user}")));
            }

            return [.. statuses];
        }

        async Task<HttpStatusCode> GetAsync(string path)
        {
            using HttpResponseMessage response = await client.GetAsync(new Uri(path, UriKind.Relative));
            return response.StatusCode;
        }
    }
}
