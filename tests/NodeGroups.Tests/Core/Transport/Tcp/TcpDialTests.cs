using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

internal sealed class TcpDialTests
{
    [Test]
    public async Task Waiting_dial_should_be_dropped_when_the_other_side_dials_first()
    {
        List<Socket> silent = [];
        await using TestNode a = await TestNode.OpenAsync(TcpTransportFactory.Instance, 1);
        await using TestNode b = await TestNode.OpenAsync(TcpTransportFactory.Instance, 2);
        for (int i = 0; i < TcpDialer.DialLimit; i++)
        {
            silent.Add(RawPeer.Listen(out NodeAddress address));
            await a.Transport.SendAsync(address, TestNode.Frame(0), a.Cancel);
        }

        await a.SendAsync(b, TestNode.Frame(1));
        await b.SendAsync(a, TestNode.Frame(2));
        Assert.That(TestNode.Number(await a.NextFrameAsync()), Is.EqualTo(2));
        Assert.That(TestNode.Number(await b.NextFrameAsync()), Is.EqualTo(1), "it did not wait for a dial of its own");
        silent.ForEach(listener => listener.Dispose());
        Assert.That(a.Counters.ConnectionsDialled, Is.Zero);
    }

    [Test]
    public async Task Waiting_dial_should_start_when_another_ends()
    {
        List<Socket> silent = [];
        await using TestNode a = await TestNode.OpenAsync(TcpTransportFactory.Instance, 1);
        await using TestNode b = await TestNode.OpenAsync(TcpTransportFactory.Instance, 2);
        for (int i = 0; i < TcpDialer.DialLimit; i++)
        {
            silent.Add(RawPeer.Listen(out NodeAddress address));
            await a.Transport.SendAsync(address, TestNode.Frame(0), a.Cancel);
        }

        await a.SendAsync(b, TestNode.Frame(1));
        (await silent[0].AcceptAsync(a.Cancel)).Dispose();
        Assert.That(TestNode.Number(await b.NextFrameAsync()), Is.EqualTo(1));
        silent.ForEach(listener => listener.Dispose());
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task Dial_for_the_application_should_not_wait_behind_those_of_membership(bool isWaitingAlready)
    {
        List<Socket> silent = [];
        await using TestNode a = await TestNode.OpenAsync(TcpTransportFactory.Instance, 1);
        await using TestNode b = await TestNode.OpenAsync(TcpTransportFactory.Instance, 2);
        for (int i = 0; i < 3 * TcpDialer.DialLimit; i++)
        {
            silent.Add(RawPeer.Listen(out NodeAddress address));
            await a.Transport.SendAsync(address, TestNode.Frame(0, membership: true), a.Cancel);
        }

        if (isWaitingAlready)
        {
            await a.SendAsync(b, TestNode.Frame(1, membership: true));
        }

        await a.SendAsync(b, TestNode.Frame(2));
        uint first = TestNode.Number(await b.NextFrameAsync());
        Assert.That(first, Is.EqualTo(isWaitingAlready ? 1 : 2), "the lane's order stays");
        Assert.That(a.Counters.DialsFailed, Is.Zero, "no other dial had ended");
        silent.ForEach(listener => listener.Dispose());
    }

    [Test]
    public async Task Look_up_that_hangs_should_delay_no_other_dial()
    {
        using ManualResetEventSlim answer = new();
        HostResolver resolver = new(
            _ =>
            {
                answer.Wait();
                return [IPAddress.Loopback];
            },
            TimeProvider.System);
        TransportLimits patient = new() { DialTimeout = TimeSpan.FromHours(1) };
        await using TestNode a =
            await TestNode.OpenAsync(TcpTransportFactory.Instance, 1, limits: patient, resolver: resolver);
        await using TestNode b = await TestNode.OpenAsync(TcpTransportFactory.Instance, 2);
        for (int i = 0; i < 4 * TcpDialer.DialLimit; i++)
        {
            await a.Transport.SendAsync(new NodeAddress($"stuck{i}", 7400), TestNode.Frame(0), a.Cancel);
        }

        await a.SendAsync(b, TestNode.Frame(1));
        Assert.That(TestNode.Number(await b.NextFrameAsync()), Is.EqualTo(1));
        answer.Set();
    }

    [Test]
    public async Task Name_should_stand_for_all_its_addresses()
    {
        // Nothing listens at the first one.
        HostResolver resolver = new(_ => [IPAddress.IPv6Loopback, IPAddress.Loopback], TimeProvider.System);
        await using TestNode a = await TestNode.OpenAsync(TcpTransportFactory.Instance, 1, resolver: resolver);
        await using TestNode b = await TestNode.OpenAsync(TcpTransportFactory.Instance, 2);
        await a.Transport.SendAsync(new NodeAddress("name", b.Address.Port), TestNode.Frame(1), a.Cancel);
        Assert.That(TestNode.Number(await b.NextFrameAsync()), Is.EqualTo(1));
        Assert.That(a.Counters.DialsFailed, Is.Zero);
    }

    [Test]
    public async Task Ipv4_address_written_as_ipv6_should_be_reached()
    {
        await using TestNode a = await TestNode.OpenAsync(TcpTransportFactory.Instance, 1);
        await using TestNode b = await TestNode.OpenAsync(TcpTransportFactory.Instance, 2, host: "::ffff:127.0.0.1");
        await using TestNode c = await TestNode.OpenAsync(TcpTransportFactory.Instance, 3);
        await a.Transport.SendAsync(new NodeAddress("::ffff:127.0.0.1", b.Address.Port), TestNode.Frame(1), a.Cancel);
        Assert.That(TestNode.Number(await b.NextFrameAsync()), Is.EqualTo(1));
        await c.Transport.SendAsync(NodeAddress.Loopback(b.Address.Port), TestNode.Frame(2), c.Cancel);
        Assert.That(TestNode.Number(await b.NextFrameAsync()), Is.EqualTo(2));
    }

    [Test]
    public async Task Dial_should_fail_with_the_name_that_no_name_server_resolves()
    {
        using FakeLoggers logs = new();
        HostResolver resolver = new(_ => throw new SocketException((int)SocketError.TryAgain), TimeProvider.System);
        await using TestNode node =
            await TestNode.OpenAsync(TcpTransportFactory.Instance, 1, logs: logs, resolver: resolver);
        await node.Transport.SendAsync(new NodeAddress("node-2", 7400), TestNode.Frame(1), node.Cancel);
        await node.NextSignalAsync(PeerSignal.TimedOut);
        Assert.That(
            logs.Lines.GetSnapshot().Single(record => record.Id.Id == 1404).Message,
            Is.EqualTo("Could not connect to node-2:7400: the host name node-2 could not be resolved."));
    }

    [TestCase(false, LogLevel.Information)]
    [TestCase(true, LogLevel.Debug)]
    public async Task Failed_dial_should_be_in_a_normal_log_if_the_application_needed_it(
        bool isMembership, LogLevel level)
    {
        using FakeLoggers logs = new();
        await using TestNode node = await TestNode.OpenAsync(TcpTransportFactory.Instance, 1, logs: logs);
        NodeAddress nobody = NodeAddress.Loopback(1);
        await node.Transport.SendAsync(nobody, TestNode.Frame(1, membership: isMembership), node.Cancel);
        await node.NextSignalAsync(PeerSignal.Refused);
        FakeLogRecord line = logs.Lines.GetSnapshot().Single(record => record.Id.Id == 1404);
        Assert.That(line.Level, Is.EqualTo(level));
        Assert.That(
            line.Message, Is.EqualTo("Could not connect to 127.0.0.1:1: no process is listening at that address."));
    }
    [Test]
    public async Task Trouble_that_lasts_should_be_logged_ever_more_rarely_and_by_the_members_name()
    {
        FakeTimeProvider time = new();
        using FakeLoggers logs = new();
        string? name = "alpha";
        await using TestNode node = await TestNode.OpenAsync(
            TcpTransportFactory.Instance, 1, time: time, logs: logs, nameAt: _ => name);
        for (uint i = 0; i < 100; i++)
        {
            await node.Transport.SendAsync(NodeAddress.Loopback(1), TestNode.Frame(i), node.Cancel);
            await node.NextSignalAsync(PeerSignal.Refused);
            time.Advance(TimeSpan.FromSeconds(3));

            // It is declared dead, and leaves the view.
            name = null;
        }

        // After 0, 3, 6, 12, 24, 48, 96 and 192 s.
        Assert.That(
            logs.Lines.GetSnapshot().Where(line => line.Level >= LogLevel.Information).Select(line => line.Message),
            Is.EqualTo(Enumerable.Repeat("Could not connect to 127.0.0.1:1 (alpha): no process is listening at that "
                + "address.", 8)));
    }
}
