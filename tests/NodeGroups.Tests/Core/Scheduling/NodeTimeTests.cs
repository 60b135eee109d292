using NodeGroups.Runtime;

namespace NodeGroups.Tests.Runtime;

/// <summary>An application's clock that throws or goes back does not harm the node.</summary>
internal sealed class NodeTimeTests
{
    private static readonly RpcMethod<int, int> s_double =
        RpcMethod.Create("double", TestJson.Default.Int32, TestJson.Default.Int32);

    [Test]
    public void Time_should_stand_still_while_the_clock_throws_or_is_behind()
    {
        WildTime wild = new() { Timestamp = 100 };
        NodeTime time = NodeTime.Of(wild);
        wild.Timestamp = 50;
        Assert.That(time.GetTimestamp(), Is.EqualTo(100));
        wild.Timestamp = 120;
        Assert.That(time.GetTimestamp(), Is.EqualTo(120));
        wild.Throws = true;
        Assert.That(time.GetTimestamp(), Is.EqualTo(120));
        Assert.That(time.GetUtcNow(), Is.GreaterThan(DateTimeOffset.UnixEpoch));
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task Timers_should_run_though_the_clock_refuses_them(bool isRefusedAtOnce)
    {
        WildTime wild = new();
        NodeTime time = NodeTime.Of(wild);
        TaskCompletionSource hasRun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TimeSpan never = Timeout.InfiniteTimeSpan;
        wild.Throws = isRefusedAtOnce;
        using ITimer timer = time.CreateTimer(_ => hasRun.TrySetResult(), null, never, never);
        wild.Throws = true;
        Assert.That(timer.Change(TimeSpan.FromMilliseconds(1), never), Is.True);
        await hasRun.Task.WaitAsync(TimeSpan.FromSeconds(60));
    }

    [Test]
    public async Task Node_should_run_on_when_its_clock_throws_for_a_while()
    {
        WildTime wild = new();
        await using MemoryCluster cluster = new();
        Node alpha = await cluster.StartAsync("alpha", options => options.TimeProvider = wild);
        Node beta = await cluster.StartAsync("beta");
        alpha.Handle(s_double, (value, _, _) => ValueTask.FromResult(2 * value));
        await beta.All.WaitForMembersAsync(2, cluster.Token);
        wild.Throws = true;
        Assert.That(await beta.CallAsync(alpha.Address, s_double, 4, null, cluster.Token), Is.EqualTo(8));
        Assert.That(await alpha.CallAsync(alpha.Address, s_double, 5, null, cluster.Token), Is.EqualTo(10));
        wild.Throws = false;
        Assert.That(await beta.CallAsync(alpha.Address, s_double, 6, null, cluster.Token), Is.EqualTo(12));
    }

    [TestCase(0, 0)]
    [TestCase(0.5, 1)]
    [TestCase(1, 1)]
    [TestCase(2.0001, 3)]
    [TestCase(-1, -1)]
    public void Timers_should_round_up_to_whole_milliseconds(double milliseconds, double expected)
    {
        RecordingTime recording = new();
        TimeSpan time = TimeSpan.FromMilliseconds(milliseconds);
        using ITimer timer = NodeTime.Of(recording).CreateTimer(static _ => { }, null, time, time);
        TimeSpan rounded = TimeSpan.FromMilliseconds(expected);
        Assert.That(recording.Asked, Is.EqualTo((rounded, rounded)));
    }

    /// <summary>A clock that throws on request, as do its timers.</summary>
    private sealed class WildTime : TimeProvider
    {
        private volatile bool _throws;

        public bool Throws
        {
            get => _throws;
            set => _throws = value;
        }

        public long? Timestamp { get; set; }

        public override long GetTimestamp() =>
            Throws ? throw new InvalidOperationException("no time") : Timestamp ?? base.GetTimestamp();

        public override DateTimeOffset GetUtcNow() =>
            Throws ? throw new InvalidOperationException("no date") : base.GetUtcNow();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            Throws
                ? throw new InvalidOperationException("no timer")
                : new WildTimer(this, base.CreateTimer(callback, state, dueTime, period));
    }

    private sealed class WildTimer(WildTime time, ITimer inner) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) =>
            time.Throws ? throw new InvalidOperationException("no change") : inner.Change(dueTime, period);

        public void Dispose() => inner.Dispose();

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }

    private sealed class RecordingTime : TimeProvider
    {
        public (TimeSpan DueTime, TimeSpan Period) Asked { get; private set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Asked = (dueTime, period);
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
    }
}
