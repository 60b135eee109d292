using System.Text.RegularExpressions;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace NodeGroups.Browser.Tests;

/// <summary>What the live page shows of the distributed cache.</summary>
public sealed class CacheSectionTests : BrowserFixture
{
    [Test]
    public async Task Page_should_show_the_size_on_each_instance_and_say_which_one_evicts()
    {
        InMemoryNetwork network = new();
        await using WebNode large = await StartAsync(network, "large", 4 << 20, seed: null);
        await using WebNode small = await StartAsync(network, "small", 1 << 20, large.Node);
        IDistributedCache cache = large.Services.GetRequiredService<IDistributedCache>();
        await cache.SetAsync("secret-1", new byte[600_000]);
        IPage page = await OpenAsync(large);
        ILocator cells = page.Locator("#cache-sizes td");
        await Expect(cells).ToHaveTextAsync(["large", "1", "600 kB", "4.2 MB", "0 B", "0", "small", "1", "600 kB", "1.0 MB", "0 B", "0"]);
        await Expect(page.Locator("#cache-problems li")).ToHaveTextAsync([new Regex("^small has a smaller limit")]);
        await ExpectWarningAsync(page, "Both nodes are up, but the limits of the cache differ");

        await cache.SetAsync("secret-2", new byte[600_000]);

        await Expect(page.Locator("#cache-problems li")).ToContainTextAsync(["small evicts entries", "small has a smaller limit"]);
        await ExpectWarningAsync(page, "Both nodes are up, but the cache evicts entries");
        Assert.That(await large.Client.GetStringAsync(new Uri("cluster/state?cache", UriKind.Relative)), Does.Not.Contain("secret"));
    }

    /// <summary>A real copy breaks off only in virtual time, where <c>CacheDeploymentTests</c> checks the survey.</summary>
    [Test]
    public async Task Headline_should_warn_of_an_incomplete_copy_for_as_long_as_an_instance_reports_one()
    {
        InMemoryNetwork network = new();
        await using WebNode first = await StartAsync(network, "first", 1 << 20, seed: null);
        await using WebNode second = await StartAsync(network, "second", 1 << 20, first.Node);
        string survey = await first.Client.GetStringAsync(new Uri("cluster/state?cache", UriKind.Relative));
        string incomplete = survey.Replace("\"isCopyIncomplete\":false", "\"isCopyIncomplete\":true", StringComparison.Ordinal);
        IPage page = await OpenAsync(first);

        await page.RouteAsync(
            static url => url.EndsWith("?cache", StringComparison.Ordinal),
            route => route.FulfillAsync(new() { Body = incomplete, ContentType = "application/json" }));

        await ExpectWarningAsync(page, "Both nodes are up, but a copy of the cache is incomplete");
        await Expect(page.Locator("#cache-problems li")).ToContainTextAsync(["first has an incomplete copy", "second has an incomplete copy"]);

        await page.UnrouteAllAsync();

        await Expect(page.Locator("#sentence")).ToHaveTextAsync("Both nodes are up");
        await Expect(page.Locator("#head")).ToHaveClassAsync("");
        await Expect(page.Locator("#cache-problems li")).ToHaveCountAsync(0);
    }

    private static async Task ExpectWarningAsync(IPage page, string headline)
    {
        await Expect(page.Locator("#sentence")).ToHaveTextAsync(headline);
        await Expect(page.Locator("#head")).ToHaveClassAsync("warn");
        Assert.That(await page.TitleAsync(), Does.StartWith(headline));
    }

    private static Task<WebNode> StartAsync(InMemoryNetwork network, string name, long limit, INode? seed) => WebNode.StartAsync(
        network, configure: services => services.AddNodeGroupsDistributedCache(cache => cache.BytesLimit = limit), name: name, seed: seed);
}
