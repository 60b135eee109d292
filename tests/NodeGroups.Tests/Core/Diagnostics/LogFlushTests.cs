using NodeGroups.Runtime;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests.Diagnostics;

/// <summary>A short program must not end before its node's lines are written.</summary>
internal sealed class LogFlushTests
{
    private static readonly TimeSpan s_flushLimit = TimeSpan.FromMilliseconds(250);

    [Test]
    public async Task Start_and_stop_should_wait_for_their_lines()
    {
        await using MemoryCluster cluster = new();
        using SemaphoreSlim mayWrite = new(0);
        using FakeLoggers logs = new(line =>
        {
            if (line.Contains("Listening at", StringComparison.Ordinal)
                || line.Contains("Stopped.", StringComparison.Ordinal))
            {
                mayWrite.Wait(cluster.Token);
            }
        });
        NodeOptions options = cluster.Options("alpha");
        options.LoggerFactory = logs;
        WaitingTimes clock = new();
        StartPlan plan = new() { Platform = new PlatformWithClock(clock) };

        Task<Node> start = NodeStart.RunAsync(options, plan, cluster.Token).AsTask();
        await AssertWaitsForTheLoggerAsync(start);
        await AssertWaitsForTheLoggerAsync((await start).DisposeAsync().AsTask());

        async Task AssertWaitsForTheLoggerAsync(Task step)
        {
            await Task.WhenAny(step, clock.Waits.ReadAllAsync().ContainsAsync(s_flushLimit).AsTask());
            bool hasEndedEarly = step.IsCompleted;
            mayWrite.Release();

            await step.WaitAsync(cluster.Token);
            Assert.That(hasEndedEarly, Is.False);
        }
    }
}
