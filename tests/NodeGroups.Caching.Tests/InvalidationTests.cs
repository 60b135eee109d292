using Microsoft.Extensions.Diagnostics.Metrics.Testing;

namespace NodeGroups.Caching.Tests;

/// <summary>What both packages promise while the network works.</summary>
[TestFixture(Framework.Hybrid, false)]
[TestFixture(Framework.Hybrid, true)]
[TestFixture(Framework.Fusion, false)]
[TestFixture(Framework.Fusion, true)]
internal sealed class InvalidationTests(Framework framework, bool hasSecondLevel)
{
    private Instances _instances;
    private Instance _one;
    private Instance _other;

    [SetUp]
    public async Task StartAsync()
    {
        _instances = new Instances(framework, hasSecondLevel ? new SecondLevel() : null);
        (_one, _other) = await _instances.StartTwoAsync();
    }

    [TearDown]
    public async Task StopAsync() => await _instances.DisposeAsync();

    [TestCase("key", "new old")]
    [TestCase("tag", "new old")]
    [TestCase("all", "new new")]
    public async Task Invalidation_should_reach_the_other_instance_and_spare_other_entries(string kind, string expected)
    {
        await _other.Cache.ReadAsync("tea", "old", "drinks");
        await _other.Cache.ReadAsync("bread", "old", "food");

        await InvalidateAsync(_one, kind);
        await _other.CatchUpWithAsync(_one);

        string tea = await _other.Cache.ReadAsync("tea", "new", "drinks");
        Assert.That($"{tea} {await _other.Cache.ReadAsync("bread", "new", "food")}", Is.EqualTo(expected));
    }

    [Test]
    public async Task Fill_should_not_evict_the_entry_of_another_instance()
    {
        await _one.Cache.ReadAsync("tea", "first");
        await _other.Cache.ReadAsync("tea", "first");
        await _one.CatchUpWithAsync(_other);

        Assert.That(await _one.Cache.ReadAsync("tea", "second"), Is.EqualTo("first"));
    }

    [Test]
    public async Task Invalidation_during_a_factory_should_leave_no_old_value(
        [Values("key", "tag", "all")] string kind, [Values] bool isLocal)
    {
        TaskCompletionSource<string> query = new();
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Task<string> reading = _other.Cache.GetOrCreateAsync("tea", RunFactoryAsync, tags: ["drinks"]).AsTask();
        await started.Task;

        await InvalidateAsync(isLocal ? _other : _one, kind);
        await _other.CatchUpWithAsync(_one);
        query.SetResult("old");

        Assert.That(await reading, Is.EqualTo("old"));
        Assert.That(await _other.Cache.ReadAsync("tea", "new", "drinks"), Is.EqualTo("new"));

        async ValueTask<string> RunFactoryAsync(CancellationToken token)
        {
            started.SetResult();
            return await query.Task;
        }
    }

    [Test]
    public async Task Factory_that_sets_its_own_key_should_be_cached()
    {
        await _one.Cache.GetOrCreateAsync("tea", async token =>
        {
            await _one.Cache.SetAsync("tea", "filled", cancellationToken: token);
            return "filled";
        });

        Assert.That(await _one.Cache.PeekAsync("tea"), Is.EqualTo("filled"));
    }

    [Test]
    public async Task Damaged_notices_should_be_counted_and_logged_once_and_change_nothing()
    {
        byte[][] damaged =
        [
            [], [3, 1], [3, 9, 0, 0, 0, 1], [3, 255, 255, 255, 255], [3, 1, 0, 0, 0, 65], [99, 0, 0, 0, 0],
            [2, 1, 0, 0, 0, 7], [5, 0, 0, 0, 0], [5, 5, 0, 0, 0, 0, 255, 255, 255, 127], [5, 1, 0, 0, 0, 8],
        ];
        using MetricCollector<long> dropped = _other.Collect("dropped");
        await _other.Cache.ReadAsync("tea", "old");

        foreach (byte[] message in damaged)
        {
            await _one.Node.All.GossipAsync(Frameworks.TopicOf(framework), message);
        }

        await _other.CatchUpWithAsync(_one);
        Assert.That(await _other.Cache.ReadAsync("tea", "new"), Is.EqualTo("old"));
        Assert.That(
            dropped.GetMeasurementSnapshot().Select(static one => one.Tags[NodeGroupsTelemetry.ReasonTag]),
            Is.EqualTo(damaged.Select(static _ => "damaged")));
        Assert.That(_other.Warnings, Is.EqualTo([1901]));
    }

    private static async Task InvalidateAsync(Instance instance, string kind) => await (kind == "key"
        ? instance.Cache.RemoveAsync("tea").AsTask()
        : instance.Cache.RemoveByTagAsync(kind == "tag" ? "drinks" : "*").AsTask());
}
