using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Caching.Distributed;
using NodeGroups.Runtime;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.CacheSteps;
using static NodeGroups.AspNetCore.Tests.RestartFarm;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>A fault of the disk, the lock or the key ring may cost the entries, but neither a start nor a stop.</summary>
[Parallelizable(ParallelScope.Children)]
internal sealed class RestartFaultTests
{
    public enum Fault
    {
        /// <summary>The process is killed at a step.</summary>
        Kill,

        /// <summary>The disk or the key ring blocks for ever from a step on.</summary>
        Block,

        /// <summary>One operation of the disk fails.</summary>
        Error,
    }

    [Test]
    public Task Fault_at_any_step_of_a_save_should_bring_nothing_back([Values] Fault fault) => TestCluster.RunAsync(1, fault, static async (cluster, fault) =>
    {
        RestartFarm farm = new(cluster);
        for (int step = 0; ; step++)
        {
            await cluster.StopAsync(await farm.StartWithEntriesAsync());
            TestHost host = await farm.StartAsync();
            await Cache(host).RemoveAsync(Ticket);
            await Cache(host).SetStringAsync(Basket, "coffee");
            await Cache(host).SetAsync("two blocks", new byte[1 << 20]);
            await farm.TakeLogAsync();
            Func<bool> hasHappened = Plant(fault, ShareOf(host), step);
            TimeSpan start = cluster.Elapsed;

            await RunWithFaultAsync(cluster, fault, cluster.StopAsync(host), hasHappened);

            Assert.That(cluster.Elapsed - start, Is.LessThan(Seconds(12)));
            IDistributedCache next = Cache(await farm.StartAsync());
            string? basket = await next.GetStringAsync(Basket);
            Assert.That((basket, await next.GetStringAsync(Ticket)), Is.AnyOf(("coffee", (string?)null), ((string?)null, (string?)null)));
            Assert.That(await farm.TakeLogAsync(), Has.One.Contains(basket is null ? NotLoaded : Loaded));
            await farm.StopAllAsync();
            if (!hasHappened())
            {
                Assert.That((step > 8, basket), Is.EqualTo((true, "coffee")));
                return;
            }
        }
    });

    [Test]
    public Task Fault_at_any_step_of_a_load_should_bring_nothing_back([Values] Fault fault) => TestCluster.RunAsync(1, fault, static async (cluster, fault) =>
    {
        RestartFarm farm = new(cluster) { StoresValues = false };
        for (int step = 0; ; step++)
        {
            await cluster.StopAsync(await farm.StartWithEntriesAsync());
            Func<bool> hasHappened = static () => false;
            farm.Faults = share => hasHappened = Plant(fault, share, step);
            TimeSpan start = cluster.Elapsed;
            Task starting = farm.StartAsync();
            farm.Faults = null;

            await RunWithFaultAsync(cluster, fault, starting, hasHappened);

            // The key ring has 20 seconds, and the disk ten.
            Assert.That(cluster.Elapsed - start, Is.LessThan(Seconds(31)));
            bool isLast = !hasHappened();
            if (starting.IsCompletedSuccessfully)
            {
                await Cache(cluster.Hosts[^1]).RemoveAsync(Ticket);
                cluster.Kill(cluster.Hosts[^1]);

                // An instance that has never reached the disk can only warn.
                bool isUnsearched = (await farm.TakeLogAsync()).Any(static line => line.Contains(NotSearched, StringComparison.Ordinal));
                Assert.That(!isUnsearched || fault == Fault.Block);
                await (isUnsearched ? Task.CompletedTask : farm.ExpectAtStartAsync(basket: null));
            }
            else if (fault != Fault.Kill)
            {
                Assert.That(starting.Exception?.ToString(), Does.Contain("cannot delete").And.Contain(SavedFile));
            }

            await farm.StopAllAsync();
            await cluster.DelayAsync(TimeSpan.FromMinutes(2));
            if (isLast)
            {
                Assert.That(step, Is.GreaterThan(8));
                return;
            }
        }
    });

    [Test]
    public Task Instance_that_freezes_in_its_turn_should_hold_up_no_start() => TestCluster.RunAsync(1, static async cluster =>
    {
        RestartFarm farm = new(cluster);
        TestHost frozen = await farm.StartWithEntriesAsync();
        ShareOf(frozen).Before = (operation, _) =>
        {
            if (operation == nameof(FaultyShare.ListFiles))
            {
                ShareOf(frozen).Before = static (_, _) => { };
                cluster.Pause(frozen, Seconds(300));
            }
        };
        Task stopping = cluster.StopAsync(frozen);
        await cluster.DelayAsync(Seconds(70));
        TimeSpan start = cluster.Elapsed;

        TestHost next = await farm.ExpectAtStartAsync(basket: null);

        Assert.That(cluster.Elapsed - start, Is.InRange(Seconds(30), Seconds(31)));
        Assert.That(
            await farm.TakeLogAsync(),
            Has.One.Match(@"is waiting up to \d+ s for another instance").And.One.Match($"{NotLoaded}.*frozen"));
        await Cache(next).RemoveAsync(Ticket);
        start = cluster.Elapsed;
        await cluster.StopAsync(next);
        Assert.That(cluster.Elapsed - start, Is.LessThan(Seconds(21)));
        await stopping;
        await farm.ExpectAtStartAsync(basket: null);
    });

    [Test]
    public Task Folder_that_ignores_locks_should_neither_be_loaded_nor_saved() => TestCluster.RunAsync(1, static async cluster =>
    {
        RestartFarm farm = new(cluster);
        await cluster.StopAsync(await farm.StartWithEntriesAsync());
        await farm.TakeLogAsync();
        farm.Faults = static share => share.IgnoresLocks = true;

        TestHost host = await farm.ExpectAtStartAsync(basket: null);
        await Cache(host).SetStringAsync(Basket, "coffee");
        await cluster.StopAsync(host);

        Assert.That(
            await farm.TakeLogAsync(),
            Has.One.Match($"{NotLoaded}.*File locks have no effect")
                .And.One.Contains(NotSaved)
                .And.None.Contains(Saved));
        farm.Faults = null;
        await farm.ExpectAtStartAsync(basket: null);
    });

    [Test]
    public Task Full_disk_should_get_its_room_back() => TestCluster.RunAsync(1, static async cluster =>
    {
        RestartFarm farm = new(cluster);
        ISharedDisk disk = await farm.OpenDiskAsync();
        TestHost host = await farm.StartWithEntriesAsync();
        int writes = 0;
        ShareOf(host).Before = (operation, _) => FailIf(operation == nameof(FaultyShare.Write) && ++writes > 3, "No space left on device.");

        await cluster.StopAsync(host);

        Assert.That(disk.ListFiles(CacheFolder, "unfinished"), Is.Empty);
        await farm.ExpectAtStartAsync(basket: null);
        Assert.That(await farm.TakeLogAsync(), Has.One.Match($"{NotSaved}.*No space").And.One.Contains(NotLoaded));
    });

    [Test]
    public Task Start_should_fail_and_name_the_file_that_it_cannot_delete([Values] bool hasOption) =>
        TestCluster.RunAsync(1, hasOption, static async (cluster, hasOption) =>
        {
            RestartFarm farm = new(cluster);
            await cluster.StopAsync(await farm.StartWithEntriesAsync());
            farm.KeepOnDiskFor = hasOption ? farm.KeepOnDiskFor : TimeSpan.Zero;
            farm.Faults = static share => share.Before = static (operation, path) =>
                FailIf(operation == nameof(FaultyShare.Delete) && path == SavedFile, "Permission denied.");

            Task starting = farm.StartAsync();
            await starting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            Assert.That(starting.Exception?.InnerException, Is.TypeOf<IOException>().With.Message.Contains(SavedFile));
        });

    [Test]
    public Task Unreachable_folder_should_fail_no_start_and_be_searched_when_it_returns() => TestCluster.RunAsync(1, static async cluster =>
    {
        RestartFarm farm = new(cluster) { StoresValues = false };
        await cluster.StopAsync(await farm.StartWithEntriesAsync());

        // The folder fails at the cache's first step, when the node has started.
        farm.KeepOnDiskFor = TimeSpan.Zero;
        farm.Faults = static share => share.Before = (_, _) => FailIf(share.StepsLeft < int.MaxValue, "Host is down.");
        TestHost host = await farm.ExpectAtStartAsync(basket: null);
        await cluster.DelayAsync(Seconds(5));
        ShareOf(host).Before = static (_, _) => { };
        await cluster.DelayAsync(Seconds(2));
        await cluster.StopAsync(host);

        Assert.That(await farm.TakeLogAsync(), Has.One.Match($"{NotSearched}.*Host is down")
            .And.One.Match($"{NotLoaded}.*could not be read"));
        (farm.KeepOnDiskFor, farm.Faults) = (Seconds(60), null);
        await farm.ExpectAtStartAsync(basket: null);
    });

    [Test]
    public Task Key_ring_that_fails_or_differs_should_cost_only_the_entries() => TestCluster.RunAsync(1, static async cluster =>
    {
        RestartFarm farm = new(cluster);
        await cluster.StopAsync(await farm.StartWithEntriesAsync());
        farm.Keys = new EphemeralDataProtectionProvider();
        await cluster.StopAsync(await farm.ExpectAtStartAsync(basket: null));
        Assert.That(await farm.TakeLogAsync(), Has.One.Match($"{NotLoaded}.*key ring"));

        farm.Keys = new UnreachableKeyRing();
        await cluster.StopAsync(await farm.StartWithEntriesAsync());

        Assert.That(await farm.TakeLogAsync(), Has.One.Match($"{NotLoaded}.*vault").And.One.Match($"{NotSaved}.*vault"));
    });

    /// <returns>Whether the fault has happened so far.</returns>
    private static Func<bool> Plant(Fault fault, FaultyShare share, int step)
    {
        if (fault != Fault.Error)
        {
            share.StepsLeft = step;
            return () => share.IsBlocked;
        }

        // Only the operations of the cache count, and not those of the node.
        int operations = 0;
        share.Before = (_, path) => FailIf(path.Contains("cache-", StringComparison.Ordinal) && operations++ == step, "Input/output error.");
        return () => operations > step;
    }

    private static async Task RunWithFaultAsync(TestCluster cluster, Fault fault, Task step, Func<bool> hasHappened)
    {
        await cluster.UntilAsync(() => step.IsCompleted || hasHappened());
        if (fault == Fault.Kill && !step.IsCompleted)
        {
            cluster.Kill(cluster.Hosts[^1]);
        }

        await step.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static void FailIf(bool fails, string message)
    {
        if (fails)
        {
            throw new IOException(message);
        }
    }

    private sealed class UnreachableKeyRing : IDataProtector
    {
        public IDataProtector CreateProtector(string purpose) => this;

        public byte[] Protect(byte[] plaintext) => throw new HttpRequestException("The vault does not answer.");

        public byte[] Unprotect(byte[] protectedData) => Protect(protectedData);
    }
}
