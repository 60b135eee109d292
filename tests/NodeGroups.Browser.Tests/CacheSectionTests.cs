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
        await Expect(page.Locator("#cache-problems li")).ToHaveCountAsync(0);

        await cache.SetAsync("secret-2", new byte[600_000]);

        await Expect(page.Locator("#cache-problems li")).ToContainTextAsync(["small evicts entries"]);
        Assert.That(await large.Client.GetStringAsync(new Uri("cluster/state?cache", UriKind.Relative)), Does.Not.Contain("secret"));
    }

    private static Task<WebNode> StartAsync(InMemoryNetwork network, string name, long limit, INode? seed) => WebNode.StartAsync(
        network, configure: services => services.AddNodeGroupsDistributedCache(cache => cache.BytesLimit = limit), name: name, seed: seed);
}
