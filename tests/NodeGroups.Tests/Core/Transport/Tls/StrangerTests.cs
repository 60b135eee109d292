using System.Diagnostics;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>Programs and nodes that know no key meet secured ones.</summary>
internal sealed class StrangerTests
{
    private static readonly ClusterSecurity s_security = ClusterSecurity.FromKey(ClusterSecurity.CreateKey());

    [TestCase("but you presented none. Nodes derive their certificate from the cluster key, so set NODEGROUPS_KEY.",
        "the peer presented no certificate. If it is a node, set NODEGROUPS_KEY there.")]
    [TestCase("", "the peer uses TLS 1.1, but nodes require TLS 1.2", "-tls1_1", "-cipher", "DEFAULT@SECLEVEL=0",
        IncludePlatform = "Linux")] // The openssl of macOS is LibreSSL, which rejects SECLEVEL.
    public async Task Openssl_should_be_refused_with_the_reason(string told, string logged, params string[] options)
    {
        using ExpectedLine line = new(logged);
        await using TestNode node = await OpenAsync(line.Loggers);
        ProcessStartInfo start = new("openssl", ["s_client", "-connect", $"{node.Address}", "-quiet", .. options])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using Process client = InstalledProgram.Launch(start);
        await client.StandardInput.WriteAsync("GET / HTTP/1.1\r\n\r\n");
        await client.StandardInput.FlushAsync();
        Task<string> error = client.StandardError.ReadToEndAsync(node.Cancel);

        string answer = await client.StandardOutput.ReadToEndAsync(node.Cancel);

        await line.WrittenAsync(node.Cancel);
        Assert.That(answer, Does.Contain(told), await error);
        Assert.That(node.Counters.FailedFor(TransportFailureReason.NotTrusted), Is.EqualTo(1));
    }

    /// <summary>It can only read a refusal with at most 512 bytes of ASCII.</summary>
    [Test]
    public async Task Node_without_a_key_should_be_refused_in_a_form_that_it_can_read()
    {
        using ExpectedLine line = new("the peer has no cluster key, but this cluster requires one.");
        await using TestNode node = await OpenAsync(line.Loggers);
        using RawPeer peer = await RawPeer.ConnectAsync(node);
        byte[] body =
            [4, .. "test"u8, .. Enumerable.Repeat((byte)7, 16), 9, .. "127.0.0.1"u8, 0xE8, 0x1C, 0, 0, 0, 0, 0];

        await peer.SendAsync([.. "NGRP"u8, 1, 2, 2, 0, (byte)body.Length, 0, .. body]);

        byte[] header = await peer.ReadAsync(10);
        byte[] answer = await peer.ReadAsync(header[8] | (header[9] << 8));
        Assert.That(header[..8], Is.EqualTo([.. "NGRP"u8, 3, 2, 2, 0]));
        Assert.That(answer, Has.Length.AtMost(4 + 512).And.Length.EqualTo(4 + (answer[2] | (answer[3] << 8))));
        Assert.That(
            Encoding.ASCII.GetString(answer[4..]),
            Is.EqualTo("the cluster requires a cluster key. Set NODEGROUPS_KEY."));
        await line.WrittenAsync(node.Cancel);
    }

    [Test]
    public async Task Dial_that_is_closed_without_a_byte_should_fail_with_the_cause()
    {
        using ExpectedLine line = new("It may be a proxy whose node is down.");
        await using TestNode node = await OpenAsync(line.Loggers);
        using Socket listener = RawPeer.Listen(out NodeAddress proxy);

        await node.Transport.SendAsync(proxy, TestNode.Frame(1), node.Cancel);
        using (RawPeer peer = new(await listener.AcceptAsync(node.Cancel), node.Cancel))
        {
            await peer.ReadAsync(10);
        }

        await line.WrittenAsync(node.Cancel);
    }

    /// <summary>The node's clock stands still, so no time-out ends the connection.</summary>
    [Test]
    public async Task Client_that_sends_nothing_should_get_the_reason_at_once()
    {
        await using TestNode node = await TestNode.OpenAsync(
            TcpTransportFactory.Instance, 1, time: new FakeTimeProvider(DateTimeOffset.UtcNow), security: s_security);
        using TcpClient client = new();
        await client.ConnectAsync(node.Address.Host, node.Address.Port, node.Cancel);
        await using SslStream tls = new(client.GetStream(), false, (_, shown, _, _) => shown is not null);
        await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions { TargetHost = "node" }, node.Cancel);

        byte[] answer = new byte[600];
        int length = await tls.ReadAsync(answer, node.Cancel);

        Assert.That(Encoding.ASCII.GetString(answer, 0, length), Does.Contain("set NODEGROUPS_KEY."));
    }

    private static Task<TestNode> OpenAsync(FakeLoggers logs) =>
        TestNode.OpenAsync(TcpTransportFactory.Instance, 1, logs: logs, security: s_security);
}
