using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>A node explains the signals of an application's transport.</summary>
internal sealed class DialProblemsTests
{
    [TestCase(PeerSignal.Rejected, "the handshake was rejected")]
    [TestCase(PeerSignal.Refused, "no process is listening at that address")]
    [TestCase(PeerSignal.TimedOut, "could not reach that address")]
    public void Log_and_failed_join_should_say_what_the_transport_has_signalled(PeerSignal signal, string reason)
    {
        using CancellationTokenSource start = new(TimeSpan.FromSeconds(60));
        using FakeLoggers logs = new(line =>
        {
            if (line.Contains(reason, StringComparison.Ordinal))
            {
                _ = start.CancelAsync();
            }
        });
        NodeOptions options = new()
        {
            Seeds = { new NodeAddress("seed", 1) },
            LoggerFactory = logs,
            TransportFactory = new WrappingTransport(new InMemoryNetwork())
            {
                Deliver = failure => [failure with { Signal = signal }],
            },
        };

        Assert.That(
            async () => await Node.StartAsync(options, start.Token),
            Throws.InstanceOf<OperationCanceledException>().With.InnerException.Message.Contains(reason));
    }

    [Test]
    public void Problem_should_end_with_a_connection_or_a_frame(
        [Values(PeerSignal.Connected, PeerSignal.None)] PeerSignal signal)
    {
        DialProblems problems = new(new OpaqueTransport(new WrappingTransport(new InMemoryNetwork())));
        NodeAddress address = new("seed", 1);
        problems.Record(address, PeerSignal.Rejected);

        problems.Record(address, signal);

        Assert.That(problems.Find(address), Is.Null);
    }
}
