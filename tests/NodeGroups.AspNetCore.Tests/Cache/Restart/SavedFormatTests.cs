using System.Buffers.Binary;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using NodeGroups.Caching;
using NodeGroups.Runtime;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.CacheSteps;
using static NodeGroups.AspNetCore.Tests.RestartFarm;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>The file of the saved entries, which every later version has to open.</summary>
/// <remarks>Never change or regenerate the folders in <c>Fixtures</c>. A new format gets a new one.</remarks>
[Parallelizable(ParallelScope.Children)]
internal sealed class SavedFormatTests
{
    private const int HeaderBytes = 8;

    public enum Damage
    {
        Empty,
        LaterVersion,
        Torn,
        LastBlockMissing,
        FirstBlockMissing,
        FlippedBit,
        WrongLength,
    }

    private static string Fixture => Path.Combine(AppContext.BaseDirectory, "Cache/Restart/Fixtures/version-1");

    [Test]
    public Task Version_1_should_open_whole() => TestCluster.RunAsync(1, static async cluster =>
    {
        RestartFarm farm = CreateFarmWithKeysOfFixture(cluster);
        ISharedDisk disk = await farm.OpenDiskAsync();
        string folder = Path.Combine(Fixture, "cluster-default.seeds");
        foreach (string file in Directory.GetFiles(folder, "*", SearchOption.AllDirectories))
        {
            using FileStream stream = File.OpenRead(file);
            byte[] bytes = new byte[stream.Length];
            stream.ReadExactly(bytes);
            disk.Write(Path.Combine(SeedsFolder, Path.GetRelativePath(folder, file)), bytes, offset: 0);
        }

        IDistributedCache cache = Cache(await farm.ExpectAtStartAsync("tea"));

        Assert.That(await cache.GetAsync("größe 😀"), Is.EqualTo(Enumerable.Range(0, 256)));
        Assert.That(await cache.GetAsync("empty"), Is.Empty);
        Assert.That(await cache.GetAsync(StoredFormat.KeyOfTag("prices")), Has.Length.EqualTo(sizeof(long)));
        Assert.That(await cache.GetStringAsync("ten minutes"), Is.EqualTo("fixed"));
        await cluster.DelayAsync(Seconds(700));
        await ExpectAsync(cache, "ten minutes", null);
        await ExpectAsync(cache, Basket, "tea");
        await cluster.DelayAsync(Seconds(1400));
        await ExpectAsync(cache, Basket, null);

        static async Task ExpectAsync(IDistributedCache cache, string key, string? value) => Assert.That(await cache.GetStringAsync(key), Is.EqualTo(value));
    });

    [Test]
    public Task Damaged_file_should_load_nothing([Values] Damage damage) => TestCluster.RunAsync(1, damage, static async (cluster, damage) =>
    {
        RestartFarm farm = new(cluster);
        ISharedDisk disk = await farm.OpenDiskAsync();
        TestHost host = await farm.StartWithEntriesAsync();
        await Cache(host).SetAsync("fills a block", new byte[1 << 20]);
        await Cache(host).SetStringAsync(Basket, "coffee");
        await cluster.StopAsync(host);
        int second = EndOfBlock(disk, HeaderBytes);
        byte[] file = disk.Read(SavedFile, 0, EndOfBlock(disk, second));

        disk.Write(SavedFile, Apply(damage, file, second), offset: 0);

        await farm.ExpectAtStartAsync(basket: null);
        Assert.That(await farm.TakeLogAsync(), Has.One.Match($"{NotLoaded}.*seed is (damaged|incomplete)"));
    });

    [Test]
    public Task Files_should_stay_although_they_look_like_old_seed_files() => TestCluster.RunAsync(1, static async cluster =>
    {
        RestartFarm farm = new(cluster);
        ISharedDisk disk = await farm.OpenDiskAsync();
        await cluster.StopAsync(await farm.StartWithEntriesAsync());
        await cluster.StopAsync(await cluster.StartAsync(
            "worker", static host => host.Services.AddNodeGroups(static node => node.SeedsFolder = "/seeds"), new TestHostSetup { KeepsSeeds = true }));

        (string Name, DateTimeOffset Written)[] files = [.. disk.ListFiles(SeedsFolder, ".seed")];

        Assert.That(files, Has.Length.EqualTo(2));
        Assert.That(files.Select(static file => SettingText.FindSeed(file.Name["node-".Length..^".seed".Length].Replace('+', ':'))), Has.None.Null);
        Assert.That(files.Select(file => cluster.Clock.GetUtcNow() - file.Written), Is.All.GreaterThan(TimeSpan.FromDays(1)));
    });

    private static RestartFarm CreateFarmWithKeysOfFixture(TestCluster cluster) => new(cluster)
    {
        Configure = static services => services.RemoveAll<IDataProtectionProvider>().AddDataProtection().SetApplicationName("shop")
            .PersistKeysToFileSystem(new DirectoryInfo(Path.Combine(Fixture, "keys"))).DisableAutomaticKeyGeneration(),
    };

    private static int EndOfBlock(ISharedDisk disk, int start) =>
        start + sizeof(int) + BinaryPrimitives.ReadInt32LittleEndian(disk.Read(SavedFile, start, sizeof(int)));

    private static byte[] Apply(Damage damage, byte[] file, int second) => damage switch
    {
        Damage.Empty => [],
        Damage.LaterVersion => [.. "ngcache2"u8, .. file[HeaderBytes..]],
        Damage.Torn => file[..^1],
        Damage.LastBlockMissing => file[..second],
        Damage.FirstBlockMissing => [.. file[..HeaderBytes], .. file[second..]],
        Damage.FlippedBit => [.. file[..^1], (byte)(file[^1] ^ 1)],
        _ => [.. file[..second], 255, 255, 255, 255, .. file[(second + sizeof(int))..]],
    };
}
