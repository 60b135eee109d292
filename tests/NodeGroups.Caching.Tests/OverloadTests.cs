using Microsoft.Extensions.Diagnostics.Metrics.Testing;

namespace NodeGroups.Caching.Tests;

/// <summary>Full queues, caches that are slow or throw, and the time before the start and after the stop.</summary>
[TestFixture(Framework.Hybrid)]
[TestFixture(Framework.Fusion)]
internal sealed class OverloadTests(Framework framework)
{
    /// <summary>More than a queue and one batch hold, and less than two queues.</summary>
    private const int MoreThanAQueue = 20_000;

    [TestCase(1, "old")]
    [TestCase(MoreThanAQueue, "new")]
    public async Task Removals_before_the_start_should_arrive_or_clear_all(int removals, string otherEntry)
    {
        await using Instances instances = new(framework);
        Instance reader = await instances.StartAsync();
        await reader.Cache.ReadAsync("0", "old");
        await reader.Cache.ReadAsync("bread", "old");
        Instance late = instances.Create();

        await RemoveManyAsync(late, removals);
        await late.Host.StartAsync();
        await reader.CatchUpWithAsync(late);

        Assert.That(await reader.Cache.ReadAsync("0", "new"), Is.EqualTo("new"));
        Assert.That(await reader.Cache.ReadAsync("bread", "new"), Is.EqualTo(otherEntry));
        Assert.That(late.Warnings, removals == 1 ? Is.Empty : Is.EqualTo([1903]));
    }

    [Test]
    public async Task Entry_from_before_the_start_should_obey_only_later_notices()
    {
        await using Instances instances = new(framework);
        Instance first = await instances.StartAsync();
        await first.Cache.RemoveAsync("bread");
        Instance late = instances.Create();
        await late.Cache.ReadAsync("bread", "old");
        await late.Cache.ReadAsync("tea", "old");
        await first.Cache.RemoveAsync("tea");
        Task removed = late.Memory.WhenRemoved("tea");

        await late.Host.StartAsync();
        await removed;

        Assert.That(await late.Cache.ReadAsync("tea", "new"), Is.EqualTo("new"));
        Assert.That(await late.Cache.ReadAsync("bread", "new"), Is.EqualTo("old"));
    }

    [Test]
    public async Task Removal_of_a_key_that_no_queue_can_hold_should_clear_the_others()
    {
        await using Instances instances = new(framework);
        (Instance one, Instance other) = await instances.StartTwoAsync();
        await other.Cache.ReadAsync("tea", "old");

        await one.Cache.RemoveAsync(new string('k', 9 << 20));
        await other.CatchUpWithAsync(one);

        Assert.That(await other.Cache.ReadAsync("tea", "new"), Is.EqualTo("new"));
        Assert.That(one.Warnings, Is.EqualTo([1903]));
    }

    [Test]
    public async Task Factory_should_be_cached_although_many_other_keys_change_meanwhile()
    {
        await using Instances instances = new(framework);
        Instance instance = await instances.StartAsync();

        await instance.Cache.GetOrCreateAsync("tea", async token =>
        {
            await RemoveManyAsync(instance, MoreThanAQueue);
            for (int i = 0; i < MoreThanAQueue; i++)
            {
                await instance.Cache.SetAsync($"{i}", "set", cancellationToken: token);
            }

            return "filled";
        });

        Assert.That(await instance.Cache.PeekAsync("tea"), Is.EqualTo("filled"));
    }

    [Test]
    public async Task Blocked_cache_should_not_hold_the_publisher_and_should_clear_itself()
    {
        await using Instances instances = new(framework)
        {
            GroupDefaults = new GroupOptions { SlowReceivers = SlowReceiverPolicy.HoldPublishers },
        };
        (Instance publisher, Instance slow) = await instances.StartTwoAsync();
        using MetricCollector<long> dropped = slow.Collect("dropped");
        await slow.Cache.ReadAsync("tea", "old");
        TaskCompletionSource release = new();
        slow.Memory.Removing = _ => release.Task.Wait();

        await RemoveManyAsync(publisher, MoreThanAQueue);
        await dropped.WaitForMeasurementsAsync(1);
        release.SetResult();
        await slow.CatchUpWithAsync(publisher);

        Assert.That(await slow.Cache.ReadAsync("tea", "new"), Is.EqualTo("new"));
        Assert.That(publisher.Warnings, Is.Empty);
    }

    [Test]
    public async Task Cache_that_throws_should_be_cleared_and_receive_further_notices()
    {
        await using Instances instances = new(framework);
        (Instance publisher, Instance failing) = await instances.StartTwoAsync();
        using MetricCollector<long> cleared = failing.Collect("cleared");
        await failing.Cache.ReadAsync("tea", "old");
        failing.Memory.Removing = static _ => throw new InvalidOperationException("It fails on purpose.");

        await publisher.Cache.RemoveAsync("tea");
        await cleared.WaitForMeasurementsAsync(1);
        failing.Memory.Removing = null;
        await failing.CatchUpWithAsync(publisher);

        Assert.That(await failing.Cache.ReadAsync("tea", "new"), Is.EqualTo("new"));
        Assert.That(failing.Warnings, Is.EqualTo([1902]));
        Assert.That(failing.FindException(1902)?.Message, Is.EqualTo("It fails on purpose."));
    }

    [Test]
    public async Task Host_should_send_its_last_notices_when_it_stops_and_warn_of_later_ones()
    {
        await using Instances instances = new(framework);
        (Instance reader, Instance leaving) = await instances.StartTwoAsync();
        using MetricCollector<long> dropped = leaving.Collect("dropped");
        Task last = reader.Memory.WhenRemoved("4999");

        await RemoveManyAsync(leaving, 5000);
        await leaving.Host.StopAsync();
        await last;
        await leaving.Cache.RemoveAsync("tea");

        await dropped.WaitForMeasurementsAsync(1);
        Assert.That(leaving.Warnings, Is.EqualTo([1904]));
    }

    private static async Task RemoveManyAsync(Instance instance, int count)
    {
        for (int i = 0; i < count; i++)
        {
            await instance.Cache.RemoveAsync($"{i}");
        }
    }
}
