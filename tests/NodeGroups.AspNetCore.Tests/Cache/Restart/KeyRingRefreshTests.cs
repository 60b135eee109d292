using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Runtime;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.CacheSteps;
using static NodeGroups.AspNetCore.Tests.RestartFarm;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>The store of the key ring stops before the instances, as a database can in a reboot.</summary>
[Parallelizable(ParallelScope.Children)]
internal sealed class KeyRingRefreshTests
{
    /// <summary>Each megabyte is a block of the file, so the failure reaches the first block or a later one.</summary>
    [Test]
    public Task Failed_refresh_should_cost_no_entries([Values(0, 1, 4)] int megabytes, [Values] bool failsEarlier) =>
        TestCluster.RunAsync(1, (megabytes, failsEarlier), static async (cluster, state) =>
        {
            KeyStore store = new();
            await using ServiceProvider keys = store.CreateServices();
            RestartFarm farm = new(cluster) { Keys = keys.GetDataProtectionProvider() };
            TestHost host = await farm.StartWithEntriesAsync();
            await Cache(host).RemoveAsync(Ticket);
            for (int i = 0; i < state.Item1; i++)
            {
                await Cache(host).SetAsync($"block {i}", new byte[1 << 20]);
            }

            IDataProtector cookies = farm.Keys.CreateProtector("cookies");
            cookies.Protect("loads the key ring");

            // A new key expires the cached key ring, as the end of its day does.
            keys.GetRequiredService<IKeyManager>().CreateNewKey(DateTimeOffset.MaxValue, DateTimeOffset.MaxValue);
            (store.IsDown, store.Reads) = (true, 0);
            if (state.Item2)
            {
                cookies.Protect("starts the refresh");
                await cluster.UntilAsync(() => store.Reads > 0);
            }

            TimeSpan start = cluster.Elapsed;

            await cluster.StopAsync(host);

            Assert.That(await farm.TakeLogAsync(), Has.One.Contains(Saved).And.None.Contains(NotSaved));
            Assert.That((store.Reads, cluster.Elapsed - start < Seconds(0.5)), Is.EqualTo((1, true)));
            (store.IsDown, farm.Keys) = (false, store.CreateProvider());
            await farm.ExpectAtStartAsync("tea");
        });

    [Test]
    public Task Key_ring_that_was_never_loaded_should_not_delay_the_shutdown() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            RestartFarm farm = new(cluster) { Keys = new KeyStore { IsDown = true }.CreateProvider() };
            ISharedDisk disk = await farm.OpenDiskAsync();
            TestHost host = await farm.StartWithEntriesAsync();
            TimeSpan start = cluster.Elapsed;

            await cluster.StopAsync(host);

            Assert.That(cluster.Elapsed - start, Is.LessThan(Seconds(0.5)));
            Assert.That(await farm.TakeLogAsync(), Has.One.Contains(NotSaved));
            Assert.That(disk.ListFiles(CacheFolder, "unfinished"), Is.Empty);
        });
}
