using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>The address at which a node with a host name listens, and its log line.</summary>
internal sealed class TcpListenTests
{
    [Test]
    public async Task Node_should_report_when_others_do_not_reach_the_address_of_its_name()
    {
        FakeLogRecord line = await ListenAsync("node-1", IPAddress.Loopback);
        Assert.That(line.Level, Is.EqualTo(LogLevel.Warning));
        Assert.That(line.Message, Is.EqualTo(
            "Listening at 127.0.0.1, to which node-1 resolves on this machine. "
            + "Other machines cannot reach a loopback address. Set Listen to an IP address of this machine."));
    }

    [Test]
    public async Task Node_should_prefer_an_address_that_others_reach()
    {
        // All addresses of this machine are reached by others: the one for every interface stands for them here.
        FakeLogRecord line = await ListenAsync("node-1", IPAddress.Loopback, IPAddress.Any);
        Assert.That(line.Level, Is.EqualTo(LogLevel.Information));
        Assert.That(line.Message, Is.EqualTo("Listening at 0.0.0.0, to which node-1 resolves on this machine."));
    }

    [Test]
    public async Task Node_should_pass_over_addresses_of_other_machines()
    {
        FakeLogRecord line = await ListenAsync("localhost", IPAddress.Parse("192.0.2.1"), IPAddress.Loopback);
        Assert.That(line.Level, Is.EqualTo(LogLevel.Information));
        Assert.That(line.Message, Is.EqualTo("Listening at 127.0.0.1, to which localhost resolves on this machine."));
    }

    [TestCase(SocketError.AccessDenied, false, "Choose port 1024 or higher")]
    [TestCase(SocketError.AccessDenied, true, "Windows has reserved it")]
    [TestCase(SocketError.AddressAlreadyInUse, true, "the address is already in use")]
    [TestCase(SocketError.TryAgain, false, "the host name could not be resolved")]
    public void Advice_should_fit_the_system(SocketError error, bool isWindows, string advice) =>
        Assert.That(TcpSockets.Advise(error, isWindows), Does.Contain(advice));

    private static async Task<FakeLogRecord> ListenAsync(string name, params IPAddress[] addresses)
    {
        using FakeLoggers logs = new();
        HostResolver resolver = new(_ => addresses, TimeProvider.System);
        ClusterSecurity plain = ClusterSecurity.InsecurePlainText();
        await using TestNode node = await TestNode.OpenAsync(
            TcpTransportFactory.Instance, 1, logs: logs, resolver: resolver, host: name, security: plain);
        return logs.Lines.GetSnapshot().Single(line => line.Id.Id == 1413);
    }
}
