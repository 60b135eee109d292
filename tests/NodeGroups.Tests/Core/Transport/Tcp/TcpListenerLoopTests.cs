using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

internal sealed class TcpListenerLoopTests
{
    [Test]
    public async Task Accept_that_keeps_failing_should_be_logged_once_and_counted()
    {
        DelayWatch time = new();
        using FakeLoggers logs = new();
        await using TestNode node = await TestNode.OpenAsync(TcpTransportFactory.Instance, 1, time: time, logs: logs);
        using Socket deaf = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        Task accepting = new TcpListenerLoop((TcpTransport)node.Transport, deaf).RunAsync();
        for (int failures = 1; failures < 100; failures++)
        {
            await time.Delays.WaitAsync(node.Cancel);
            time.Advance(DelayWatch.Pause);
        }

        await time.Delays.WaitAsync(node.Cancel);
        await node.DisposeAsync();
        await accepting;
        Assert.That(logs.Warnings.Single(), Does.StartWith("Could not accept a connection"));
        time.Advance(TimeSpan.FromMinutes(2));
        Assert.That(
            logs.Warnings.Last(),
            Does.StartWith("Suppressed 99 similar messages about connections that could not be accepted."));
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task Health_check_should_be_counted_and_not_logged_above_debug(bool endsWithReset)
    {
        TaskCompletionSource written = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using FakeLoggers logs = new(line =>
        {
            if (line.Contains("health check", StringComparison.Ordinal))
            {
                written.TrySetResult();
            }
        });
        await using TestNode node = await TestNode.OpenAsync(TcpTransportFactory.Instance, 1, logs: logs);
        using (Socket check = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp))
        {
            await check.ConnectAsync(node.Address.Host, node.Address.Port, node.Cancel);
            check.LingerState = new LingerOption(endsWithReset, 0);
        }

        await written.Task.WaitAsync(node.Cancel);
        Assert.That(logs.Warnings, Is.Empty);
        Assert.That(node.Counters.FailedFor(TransportFailureReason.Silent), Is.EqualTo(1));
    }

    /// <summary>Linux accepts such a connection, whereas other systems fail the call that accepts it.</summary>
    [Test]
    public async Task Health_check_that_is_reset_before_it_is_accepted_should_cause_no_warning()
    {
        using FakeLoggers logs = new();
        await using TestNode node = await TestNode.OpenAsync(TcpTransportFactory.Instance, 1, logs: logs);
        using Socket listener = RawPeer.Listen(out NodeAddress address);
        using (Socket check = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp))
        {
            await check.ConnectAsync(address.Host, address.Port, node.Cancel);
            check.LingerState = new LingerOption(enable: true, 0);
        }

        using RawPeer next = await RawPeer.ConnectAsync(address, node.Cancel);
        await next.SendAsync(RawPeer.Introduce(HandshakeKind.Hello, 2, address, default));
        _ = new TcpListenerLoop((TcpTransport)node.Transport, listener).RunAsync();
        await next.ReadHandshakeAsync();

        Assert.That(logs.Warnings, Is.Empty);
    }

    [Test]
    public async Task Reason_of_a_refusal_should_not_be_lost_to_a_reset()
    {
        TransportLimits limits = new() { PendingHandshakes = 1 };
        await using TestNode node = await TestNode.OpenAsync(TcpTransportFactory.Instance, 1, limits: limits);
        using Socket listener = RawPeer.Listen(out NodeAddress address);
        using RawPeer silent = await RawPeer.ConnectAsync(address, node.Cancel);
        using RawPeer refused = await RawPeer.ConnectAsync(address, node.Cancel);
        await refused.SendAsync(RawPeer.Introduce(HandshakeKind.Hello, 2, address, default));

        // The hello is there already when the connection is accepted.
        _ = new TcpListenerLoop((TcpTransport)node.Transport, listener).RunAsync();
        Assert.That((await refused.ReadHandshakeAsync()).Code, Is.EqualTo(TransportFailureReason.Limit));

        // Windows lets go of what has been received when a reset follows.
        Assert.That(async () => await refused.ReadAsync(1), Throws.InstanceOf<EndOfStreamException>());
    }

    /// <summary>Counts the pauses that the loop makes before it tries again.</summary>
    private sealed class DelayWatch : FakeTimeProvider
    {
        public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

        public SemaphoreSlim Delays { get; } = new(0);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            ITimer timer = base.CreateTimer(callback, state, dueTime, period);
            if (dueTime == Pause)
            {
                Delays.Release();
            }

            return timer;
        }
    }
}
