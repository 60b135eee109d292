using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Caching.Distributed;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.CacheSteps;
using static NodeGroups.AspNetCore.Tests.RestartFarm;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Which instance logs that the former entries are lost, and with which reason.</summary>
[Parallelizable(ParallelScope.Children)]
internal sealed class LossReportTests
{
    public enum Loss
    {
        WrongKeyRing,
        TooOld,
        Crash,
        NoOption,
    }

    [TestCase(Loss.WrongKeyRing, "a different Data Protection key ring")]
    [TestCase(Loss.TooOld, "but KeepOnDiskFor is 900 s")]
    [TestCase(Loss.Crash, "ended without handing over its entries")]
    [TestCase(Loss.NoOption, "This instance runs without KeepOnDiskFor")]
    public Task One_of_the_instances_that_start_together_should_log_the_reason(Loss loss, string reason) =>
        TestCluster.RunAsync(1, (loss, reason), static async (cluster, state) =>
        {
            RestartFarm farm = new(cluster);
            TestHost old = await farm.StartWithEntriesAsync();
            if (state.Item1 == Loss.Crash)
            {
                cluster.Kill(old);
            }

            await cluster.StopAsync(old);
            await cluster.DelayAsync(Seconds(state.Item1 == Loss.TooOld ? 1000 : 1));
            farm.Keys = state.Item1 == Loss.WrongKeyRing ? new EphemeralDataProtectionProvider() : farm.Keys;
            farm.KeepOnDiskFor = state.Item1 == Loss.NoOption ? TimeSpan.Zero : farm.KeepOnDiskFor;

            await StartThreeAsync(farm);

            string[] reports = await TakeReportsAsync(farm);
            Assert.That(reports, Is.Not.Empty.And.All.Contains(state.Item2));

            // Instances without the option take no turns, so several can delete the entries at once.
            Assert.That(reports, Has.Length.AtMost(state.Item1 == Loss.NoOption ? 3 : 1));
        });

    [Test]
    public Task Instances_that_start_together_should_log_that_a_former_one_is_frozen() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            RestartFarm farm = new(cluster);
            TestHost frozen = await farm.StartWithEntriesAsync();
            await cluster.DelayAsync(Seconds(1));
            cluster.Pause(frozen, Seconds(300));

            await StartThreeAsync(farm);

            Assert.That(await TakeReportsAsync(farm), Is.Not.Empty.And.All.Contains("or is not responding"));
        });

    /// <summary>Each step of a startup takes a millisecond, so the delays meet all of them.</summary>
    [Test]
    public Task Locks_that_do_not_reach_other_machines_should_be_named_if_they_cost_the_entries() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            int losses = 0;
            for (int delay = 0; delay < 16; delay++)
            {
                RestartFarm farm = new(cluster);
                await cluster.StopAsync(await farm.StartWithEntriesAsync());
                await farm.TakeLogAsync();
                farm.Faults = static share => share.HasLocalLocks = true;

                Task<TestHost> first = farm.StartAsync();
                await cluster.DelayAsync(TimeSpan.FromMilliseconds(delay));
                await Task.WhenAll(first, farm.StartAsync());

                if (await Cache(await first).GetStringAsync(Basket) is null)
                {
                    losses++;
                    Assert.That(await TakeReportsAsync(farm), Is.Not.Empty.And.All.Contains("across machines"));
                }

                await farm.StopAllAsync();
            }

            Assert.That(losses, Is.Positive);
        });

    [Test]
    public Task First_startup_of_several_instances_should_log_no_loss([Values] bool hasLocalLocks) =>
        TestCluster.RunAsync(1, hasLocalLocks, static async (cluster, hasLocalLocks) =>
        {
            RestartFarm farm = new(cluster) { Faults = share => share.HasLocalLocks = hasLocalLocks };

            await StartThreeAsync(farm);

            Assert.That(await TakeReportsAsync(farm), Is.Empty);
        });

    [Test]
    public Task Instances_that_join_running_ones_should_log_no_loss([Values] bool hasLocalLocks) =>
        TestCluster.RunAsync(1, hasLocalLocks, static async (cluster, hasLocalLocks) =>
        {
            RestartFarm farm = new(cluster) { Faults = share => share.HasLocalLocks = hasLocalLocks };
            await farm.StartWithEntriesAsync();
            cluster.Kill(await farm.StartAsync());

            await StartThreeAsync(farm);

            Assert.That(await TakeReportsAsync(farm), Is.Empty);
        });

    private static Task<TestHost[]> StartThreeAsync(RestartFarm farm) =>
        Task.WhenAll(farm.StartAsync(), farm.StartAsync(), farm.StartAsync());

    private static async Task<string[]> TakeReportsAsync(RestartFarm farm) =>
        Array.FindAll(await farm.TakeLogAsync(), static line => line.Contains(NotLoaded, StringComparison.Ordinal));
}
