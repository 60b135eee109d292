using Microsoft.Extensions.Time.Testing;
using NodeGroups.Runtime;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests.Diagnostics;

/// <summary>The log has the number of exceptions that a rate limit has suppressed, also if no others follow.</summary>
internal sealed class SuppressedLineTests
{
    private const int Suppressed = 1014;
    private const int ClockFailed = 1028;
    private const int FailuresSuppressed = 1301;

    [Test]
    public async Task Node_should_log_pending_counts_when_it_stops()
    {
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node = await StartAsync(cluster, new FakeTimeProvider(), log);
        node.Handle(Methods.Count, (_, _, _) => ValueTask.FromException(new IOException()));
        for (int i = 0; i < 13; i++)
        {
            await node.All.CallAllAsync(Methods.Count, i, null, cluster.Token);
        }

        node.Abort();

        Assert.That((await log.FirstAsync(FailuresSuppressed)).Message, Does.Contain("3 similar messages"));
    }

    [Test]
    public async Task Subscription_should_log_the_count_of_further_unreadable_messages()
    {
        FakeTimeProvider time = new();
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node = await StartAsync(cluster, time, log);
        await using ISubscription<int> subscription = node.All.Subscribe(Methods.Numbers);
        for (int i = 0; i < 4; i++)
        {
            await node.All.GossipAsync(Topic.Create(Methods.Numbers.Name, TestJson.Default.String), "x", cluster.Token);
        }

        await node.All.GossipAsync(Methods.Numbers, 1, cluster.Token);
        await subscription.FirstAsync(cluster.Token);

        time.Advance(TimeSpan.FromMinutes(10));

        Assert.That((await log.FirstAsync(Suppressed)).Message, Does.Contain("3 similar messages about unreadable"));
    }

    [Test]
    public void Loop_guard_should_log_the_count_of_further_failures()
    {
        FakeTimeProvider clock = new();
        using FakeLoggers logs = new();
        NodeTime time = NodeTime.Of(clock);
        time.Logger = logs.CreateLogger("test");
        for (int i = 0; i < 4; i++)
        {
            time.Loops.Report("working", new IOException());
        }

        clock.Advance(TimeSpan.FromSeconds(10));

        Assert.That(logs.Lines.LatestRecord.Message, Does.StartWith("Suppressed 3 similar messages"));
    }

    [Test]
    public void Clock_should_log_a_later_exception_and_the_count_of_those_between()
    {
        FakeTimeProvider platform = new();
        FailingClock clock = new();
        using FakeLoggers logs = new();
        NodeTime time = NodeTime.Of(clock, new PlatformWithClock(platform));
        time.Logger = logs.CreateLogger("test");
        for (int i = 0; i < 4; i++)
        {
            time.GetUtcNow();
        }

        platform.Advance(TimeSpan.FromMinutes(1));
        clock.Failure = new FormatException();
        time.GetUtcNow();

        Assert.That(
            logs.Lines.GetSnapshot().Select(line => line.Id.Id), Is.EqualTo([ClockFailed, Suppressed, ClockFailed]));
        Assert.That(logs.Lines.LatestRecord.Exception, Is.SameAs(clock.Failure));
    }

    private static Task<Node> StartAsync(MemoryCluster cluster, TimeProvider time, AwaitedLog log) =>
        cluster.StartAsync("node", options => (options.TimeProvider, options.LoggerFactory) = (time, log));

    private sealed class FailingClock : TimeProvider
    {
        public Exception Failure { get; set; } = new IOException();

        public override DateTimeOffset GetUtcNow() => throw Failure;
    }
}
