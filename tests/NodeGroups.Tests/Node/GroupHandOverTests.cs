using NodeGroups.Runtime;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests.Runtime;

/// <summary>A node leaves right after it has published a message that has reached nobody.</summary>
internal sealed class GroupHandOverTests
{
    private TaskCompletionSource<string> _warning = null!;
    private MemoryCluster _cluster = null!;
    private FakeLoggers _loggers = null!;
    private Node _publisher = null!;
    private Node _member = null!;
    private IGroup _group = null!;

    [SetUp]
    public async Task PublishInVainAsync()
    {
        _warning = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        _loggers = new FakeLoggers(line => _ = line.Contains("had acknowledged") && _warning.TrySetResult(line));
        _cluster = new MemoryCluster();
        _publisher = await _cluster.StartAsync("publisher", options => options.LoggerFactory = _loggers);
        _member = await _cluster.StartAsync("member");

        // With this option, a silent member is awaited for seconds.
        GroupOptions patient = new() { SlowReceivers = SlowReceiverPolicy.HoldPublishers };
        _group = await _publisher.JoinAsync("orders", patient, _cluster.Token);
        await _member.JoinAsync("orders", patient, _cluster.Token);
        await _group.WaitForMembersAsync(2, _cluster.Token);
        _cluster.Network.Loss = 1;
        await _group.GossipAsync(Topic.CreateBytes("blobs"), new byte[1], _cluster.Token);
    }

    [TearDown]
    public async Task StopAsync()
    {
        _cluster.Network.Loss = 0;
        await _member.DisposeAsync();
        await _cluster.DisposeAsync();
        _loggers.Dispose();
    }

    [Test]
    public async Task Leaving_a_group_should_last_as_long_as_a_member_owes_a_receipt()
    {
        Task leaving = _group.DisposeAsync().AsTask();
        Assert.That(leaving.IsCompleted, Is.False);

        _cluster.Network.Loss = 0;
        await _member.DisposeAsync();
        await leaving.WaitAsync(_cluster.Token);
    }

    [Test]
    public async Task Handover_should_be_given_up_when_its_share_of_a_grace_is_over()
    {
        WaitingTimes time = new();
        ShutdownBudget budget = new(TimeSpan.FromSeconds(10), hasChildren: false, time);
        Task handing =
            GroupHandOver.WaitAsync(_publisher.Context, _publisher.Values, [.. _publisher.Context.Groups.Present], budget);

        TimeSpan wait = await time.Waits.ReadAsync(_cluster.Token);
        time.Advance(wait);

        await handing.WaitAsync(_cluster.Token);
        Assert.That((wait, budget.Overtime), Is.EqualTo((TimeSpan.FromSeconds(3), TimeSpan.Zero)));
    }

    [Test]
    public async Task Handover_without_time_for_the_receipts_should_warn()
    {
        ShutdownBudget noTime = new(TimeSpan.Zero, hasChildren: false, TimeProvider.System);

        await GroupHandOver.WaitAsync(_publisher.Context, _publisher.Values, [.. _publisher.Context.Groups.Present], noTime);

        Assert.That(await _warning.Task.WaitAsync(_cluster.Token), Does.Contain("'orders'"));
    }
}
