using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace NodeGroups.Caching.Tests;

/// <summary>A second level hands an entry over in parts, so every beginning of it is searched for its tags.</summary>
internal sealed class StoredFormatTests
{
    [Test]
    public async Task Entry_that_HybridCache_has_written_should_be_readable()
    {
        SecondLevel store = new();
        ServiceCollection services = new();
        services.AddSingleton<IDistributedCache>(store).AddHybridCache();
        await using ServiceProvider provider = services.BuildServiceProvider();

        await provider.GetRequiredService<HybridCache>().SetAsync("tea", "green", tags: ["hot", "drinks"]);

        Assert.That(StoredFormat.ReadTags(await store.GetAsync("tea")), Is.EquivalentTo(["hot", "drinks"]));
    }

    [TestCase(1, 3)]
    [TestCase(2, 4)]
    public void Tags_should_be_found_only_when_they_are_whole(byte version, int numbers)
    {
        byte[] entry = [3, version, .. new byte[10 + numbers], 2, 3, .. "tea"u8, 3, .. "hot"u8, 6, .. "drinks"u8];

        Assert.That(StoredFormat.ReadTags(entry), Is.EqualTo(["hot", "drinks"]));
        Assert.That(
            Enumerable.Range(0, entry.Length).Select(length => StoredFormat.ReadTags(entry.AsSpan(0, length))), Is.All.Null);
    }

    [Test]
    public void Entry_of_an_unknown_version_should_have_unknown_tags() =>
        Assert.That(StoredFormat.ReadTags([3, 3, .. new byte[30]]), Is.Null);

    [TestCase(3, 2, ExpectedResult = false)]
    [TestCase(3, 3, ExpectedResult = true)]
    [TestCase(7, 3, ExpectedResult = false)]
    public bool Only_an_entry_of_HybridCache_should_count_as_an_unknown_version(byte mark, byte version) =>
        StoredFormat.HasUnknownVersion([mark, version, 0]);

    [Test]
    public void Entry_that_claims_billions_of_tags_should_have_unknown_tags() =>
        Assert.That(StoredFormat.ReadTags([3, 1, .. new byte[13], 0xFF, 0xFF, 0xFF, 0xFF, 0x7F, 3, .. "tea"u8]), Is.Null);

    /// <summary>HybridCache ignores a second level of exactly the base type.</summary>
    private sealed class SecondLevel() : MemoryDistributedCache(Options.Create(new MemoryDistributedCacheOptions()));
}
