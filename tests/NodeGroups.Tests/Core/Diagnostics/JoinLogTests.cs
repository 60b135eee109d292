using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Tests.Transport;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Diagnostics;

/// <summary>A node logs little while it cannot join, as the exception that follows has the details.</summary>
internal sealed class JoinLogTests
{
    private static readonly string[] s_seeds = ["10.0.0.5:7400", "10.0.0.6:7400", "10.0.0.7:7400"];

    private readonly FakeTimeProvider _time = new();

    [Test]
    public async Task Node_that_cannot_join_should_warn_once_with_all_seeds_cause_and_remedy()
    {
        using FakeLoggers loggers = new();
        await using DeafTransport transport = new();
        NoticeLog log = new(loggers.CreateLogger("node"), new(transport), _time, () => 1, new(_time, default));
        Attempt(log, s_seeds);
        transport.Problem = _ => "refused.";
        for (int attempt = 0; attempt < 4; attempt++)
        {
            Attempt(log, s_seeds);
        }

        string warning = loggers.Warnings.Single();
        using (Assert.EnterMultipleScope())
        {
            Assert.That(
                warning,
                Does.Contain("10.0.0.5:7400, 10.0.0.6:7400, 10.0.0.7:7400: refused.").And.Contain("check that"));
            Assert.That(loggers.Lines.GetSnapshot().Count(line => line.Level > LogLevel.Debug), Is.EqualTo(1));
        }

        log.Write(new ProtocolNotice(ProtocolNoticeKind.Joined, null, string.Empty));
        Attempt(log, "10.0.0.5:7400", "10.0.0.5:7400");
        Assert.That(loggers.Warnings.Count(), Is.EqualTo(2), "a new trouble");
    }

    [Test]
    public async Task Seeds_with_other_causes_should_be_in_the_same_line()
    {
        using FakeLoggers loggers = new();
        await using DeafTransport transport = new() { Problem = seed => seed.Port == 1 ? "refused." : null };
        NoticeLog log = new(loggers.CreateLogger("node"), new(transport), _time, () => 1, new(_time, default));
        Attempt(log, "10.0.0.5:1", "10.0.0.6:2");
        Attempt(log, "10.0.0.5:1", "10.0.0.6:2");
        Assert.That(loggers.Warnings, Is.Empty, "the second seed may still answer");
        transport.Problem = seed => seed.Port == 1 ? "refused." : "no answer.";
        Attempt(log, "10.0.0.5:1", "10.0.0.6:2");
        Assert.That(
            loggers.Warnings.Single(), Does.Contain("10.0.0.5:1: refused.").And.Contain("10.0.0.6:2: no answer."));

        transport.Problem = _ => "no answer.";
        Attempt(log, "10.0.0.5:1", "10.0.0.6:2");
        Assert.That(
            loggers.Lines.GetSnapshot().Single(line => line.Level == LogLevel.Information).Message,
            Does.Contain("10.0.0.5:1: no answer.").And.Not.Contain("10.0.0.6"));
    }

    [Test]
    public async Task Seed_that_stays_silent_should_not_hide_the_cause_of_another()
    {
        using FakeLoggers loggers = new();
        await using DeafTransport transport = new() { Problem = seed => seed.Port == 1 ? "refused." : null };
        NoticeLog log = new(loggers.CreateLogger("node"), new(transport), _time, () => 1, new(_time, default));
        Attempt(log, "10.0.0.5:1", "10.0.0.6:2");
        Attempt(log, "10.0.0.5:1", "10.0.0.6:2");
        _time.Advance(TimeSpan.FromSeconds(10));
        Assert.That(loggers.Warnings.Single(), Does.Contain("10.0.0.5:1: refused."));
    }

    [Test]
    public async Task Node_that_joins_through_another_seed_should_not_warn()
    {
        using FakeLoggers loggers = new();
        await using DeafTransport transport = new() { Problem = seed => seed.Port == 1 ? "refused." : null };
        NoticeLog log = new(loggers.CreateLogger("node"), new(transport), _time, () => 1, new(_time, default));
        Attempt(log, "10.0.0.5:1", "10.0.0.6:2");
        Attempt(log, "10.0.0.5:1", "10.0.0.6:2");
        log.Write(new ProtocolNotice(ProtocolNoticeKind.Joined, null, string.Empty));
        _time.Advance(TimeSpan.FromSeconds(10));
        log.Flush();
        Assert.That(loggers.Warnings, Is.Empty);
    }

    [Test]
    public async Task Seed_that_is_the_node_itself_should_be_no_trouble()
    {
        using FakeLoggers loggers = new();
        await using DeafTransport transport = new() { Problem = _ => "any wording.", Signal = PeerSignal.Self };
        NoticeLog log = new(loggers.CreateLogger("node"), new(transport), _time, () => 1, new(_time, default));
        Attempt(log, "localhost:1");
        Assert.That(loggers.Lines.GetSnapshot().Single().Level, Is.EqualTo(LogLevel.Debug));
    }

    private static void Attempt(NoticeLog log, params string[] seeds)
    {
        foreach (string seed in seeds)
        {
            log.Write(new ProtocolNotice(ProtocolNoticeKind.JoinAttempt, null, seed));
        }
    }

    private sealed class DeafTransport : InProcessTransport, IInspectableTransport
    {
        public int Connections => 0;

        public NodeAddress LocalAddress => NodeAddress.Loopback(1);

        public TransportCounters Counters { get; } = new();

        public Inbox Inbox { get; } = new(1, 1);

        public Func<NodeAddress, string?> Problem { get; set; } = _ => null;

        public PeerSignal Signal { get; init; } = PeerSignal.TimedOut;

        public DialProblem? ProblemAt(NodeAddress address) => Problem(address) is { } text ? new(Signal, text) : null;

        public bool IsConnected(NodeAddress address) => false;

        public void Refuse(Peer peer, TransportFailureReason reason) => throw new NotSupportedException();

        public void Abandon(Member member) => throw new NotSupportedException();

        public void Abort() => throw new NotSupportedException();

        public ValueTask SendAsync(
            NodeAddress to, ReadOnlyMemory<byte> frame, CancellationToken cancellationToken = default) =>
            ValueTask.CompletedTask;

        public IAsyncEnumerable<ReceivedFrame> ReceiveAllAsync(CancellationToken cancellationToken = default) =>
            throw new NotSupportedException();

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
