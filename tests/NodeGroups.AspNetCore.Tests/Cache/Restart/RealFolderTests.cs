using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>The option <c>KeepOnDiskFor</c> with real files and locks, and what it needs.</summary>
internal sealed class RealFolderTests
{
    private readonly EphemeralDataProtectionProvider _keys = new();
    private DirectoryInfo _folder = null!;

    [SetUp]
    public void CreateFolder() => _folder = Directory.CreateTempSubdirectory("nodegroups-restart");

    [TearDown]
    public void DeleteFolder() => _folder.Delete(recursive: true);

    [Test]
    public async Task Two_instances_should_save_one_private_file_and_load_it_with_another_cluster_key()
    {
        string key = ClusterSecurity.CreateKey();
        await using (ServiceProvider a = Build(_folder.FullName, _keys, key), b = Build(_folder.FullName, _keys, key))
        {
            await a.GetRequiredService<IDistributedCache>().SetStringAsync("basket", "a secret tea");
            await b.GetRequiredService<IDistributedCache>().GetAsync("basket");
            await Task.WhenAll(a.DisposeAsync().AsTask(), b.DisposeAsync().AsTask());
        }

        FileInfo saved = _folder.GetFiles("*", SearchOption.AllDirectories).Single(static file => file.Length > 0);
        Assert.That(await File.ReadAllTextAsync(saved.FullName), Does.StartWith("ngcache1").And.Not.Contain("secret"));
        Assert.That(saved.LastWriteTimeUtc.Year, Is.EqualTo(2000));
        Assert.That(OperatingSystem.IsWindows() || saved.UnixFileMode == (UnixFileMode.UserRead | UnixFileMode.UserWrite));

        await using ServiceProvider next = Build(_folder.FullName, _keys, ClusterSecurity.CreateKey());
        Assert.That(await next.GetRequiredService<IDistributedCache>().GetStringAsync("basket"), Is.EqualTo("a secret tea"));
        Assert.That(File.Exists(saved.FullName), Is.False);
    }

    [TestCase(false, true, "needs a SeedsFolder")]
    [TestCase(true, false, "needs Data Protection")]
    public async Task Option_should_name_what_it_lacks(bool hasFolder, bool hasKeys, string message)
    {
        await using ServiceProvider services = Build(hasFolder ? _folder.FullName : null, hasKeys ? _keys : null, clusterKey: null);

        await Assert.ThatAsync(
            () => services.GetRequiredService<IDistributedCache>().GetAsync("basket"), Throws.TypeOf<NodeOptionsException>().With.Message.Contains(message));
    }

    private static ServiceProvider Build(string? folder, IDataProtectionProvider? keys, string? clusterKey)
    {
        ServiceCollection services = new();
        services.AddNodeGroupsDistributedCache(static cache => cache.KeepOnDiskFor = TimeSpan.FromHours(1)).AddNodeGroups(node =>
        {
            node.SeedsFolder = folder;
            node.Security = clusterKey is null ? null : ClusterSecurity.FromKey(clusterKey);
        });
        return (keys is null ? services : services.AddSingleton(keys)).BuildServiceProvider();
    }
}
