using NodeGroups.Runtime;

namespace NodeGroups.Tests.Runtime;

/// <summary>Failures that no caller sees, so that only the log can show them.</summary>
internal sealed class BackgroundFailureTests
{
    private const int InputFailed = 1001;
    private const int ClockFailed = 1028;

    [Test]
    public async Task Guard_should_report_a_failure_during_a_stop_that_is_no_cancellation()
    {
        IOException failure = new();
        List<Exception> reported = [];
        LoopGuard guard = new(TimeProvider.System, (_, exception) => reported.Add(exception));
        guard.OnStopping();

        await guard.ObserveAsync("cancelled", Task.FromException(new OperationCanceledException()));
        await guard.ObserveAsync("failed", Task.FromException(failure));

        Assert.That(reported, Is.EqualTo([failure]));
    }

    [Test]
    public async Task Clock_that_throws_should_be_logged()
    {
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();

        await cluster.StartAsync("node", options => (options.TimeProvider, options.LoggerFactory) = (new NoTimers(), log));

        Assert.That((await log.FirstAsync(ClockFailed)).Exception, Is.TypeOf<NotSupportedException>());
    }

    [TestCase(true, "ran out of memory")]
    [TestCase(false, "shows your own code")]
    public async Task Failed_input_should_be_logged_with_its_cause(bool isOutOfMemory, string cause)
    {
        Exception failure = isOutOfMemory ? NoMemory.Create() : new IOException();
        using AwaitedLog log = new();

        new InputFailures(log, TimeProvider.System).Record(failure);

        AwaitedLog.Line line = await log.FirstAsync(InputFailed);
        Assert.That(line.Exception, Is.SameAs(failure));
        Assert.That(line.Message, Does.Contain(cause));
        Assert.That(line.Message.Contains("bug in NodeGroups", StringComparison.Ordinal), Is.EqualTo(!isOutOfMemory));
    }

    private sealed class NoTimers : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            throw new NotSupportedException();
    }
}
