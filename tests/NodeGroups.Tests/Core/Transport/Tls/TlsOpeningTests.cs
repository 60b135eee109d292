using System.Net.Security;
using System.Net.Sockets;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>What a secured node allows before a peer has proved who it is, and how it explains a failure.</summary>
internal sealed class TlsOpeningTests
{
    private static readonly ClusterSecurity s_security = ClusterSecurity.FromKey(ClusterSecurity.CreateKey());

    private static CancellationToken Cancel => TestContext.CurrentContext.CancellationToken;

    /// <summary>Either would let a peer pass with a certificate that was not judged by the present keys.</summary>
    [Test]
    public void Neither_end_should_resume_or_renegotiate_a_session()
    {
        using TestStore node = new(s_security);
        RemoteCertificateValidationCallback judge = static (_, _, _, _) => false;

        SslServerAuthenticationOptions server =
            TlsStreams.CreateServerOptions(node.Store.Current, node.Store.Now, judge);
        SslClientAuthenticationOptions client =
            TlsStreams.CreateClientOptions(node.Store.Current, node.Store.Now, judge);

        Assert.That((server.AllowTlsResume, server.AllowRenegotiation), Is.EqualTo((false, false)));
        Assert.That((client.AllowTlsResume, client.AllowRenegotiation), Is.EqualTo((false, false)));
    }

    [Test]
    public async Task Limit_should_hold_when_a_read_would_cross_it()
    {
        using MemoryStream sent = new(new byte[2 * ProtocolSniffingStream.Limit]);
        await using ProtocolSniffingStream opening = new(sent);
        byte[] buffer = new byte[ProtocolSniffingStream.Limit - 1];
        await opening.ReadExactlyAsync(buffer, Cancel);

        int rest = await opening.ReadAsync(buffer, Cancel);

        Assert.That(rest, Is.EqualTo(1));
        await Assert.ThatAsync(
            () => opening.ReadAsync(buffer, Cancel).AsTask(),
            Throws.TypeOf<HandshakeException>()
                .With.Property(nameof(HandshakeException.Reason)).EqualTo(TransportFailureReason.TooLarge));
    }

    [Test]
    public async Task Limit_should_not_hold_for_a_plain_peer_where_those_are_allowed()
    {
        using TestStore node = new(s_security);
        using Socket listener = RawPeer.Listen(out NodeAddress address);
        using RawPeer peer = await RawPeer.ConnectAsync(address, Cancel);
        using Socket socket = await listener.AcceptAsync(Cancel);
        byte[] sent = [.. "NGRP"u8, .. new byte[ProtocolSniffingStream.Limit]];
        byte[] received = new byte[sent.Length];
        Task sending = peer.SendAsync(sent);

        UpgradedStream upgraded =
            await new TlsStreams(node.Store, allowsPlain: true).UpgradeAsync(socket, dialled: false, Cancel);
        await using Stream stream = upgraded.Stream;
        await stream.ReadExactlyAsync(received, Cancel);

        await sending;
        Assert.That(upgraded.Proof, Is.SameAs(PeerProof.None));
        Assert.That(received, Is.EqualTo(sent));
    }

    [Test]
    public async Task Node_with_certificates_should_tell_a_plain_peer_that_it_needs_one()
    {
        using TestAuthority authority = new();
        using ExpectedLine here = new("the peer has no certificate, but this cluster requires one.");
        await using TestNode node = await TestNode.OpenAsync(
            TcpTransportFactory.Instance, 1, logs: here.Loggers, security: authority.Issue("a", "nodes.example"));
        using RawPeer peer = await RawPeer.ConnectAsync(node);

        await peer.SendAsync(RawPeer.Introduce(HandshakeKind.Hello, 2, NodeAddress.Loopback(7400), default));

        HandshakeMessage answer = await peer.ReadHandshakeAsync();
        Assert.That(answer.Code, Is.EqualTo(TransportFailureReason.NotEncrypted));
        Assert.That(
            answer.Reason,
            Is.EqualTo("the cluster requires a certificate. Set CertificateFile, CertificateKeyFile and AuthorityFile "
                + "under NodeGroups__Security."));
        await here.WrittenAsync(node.Cancel);
    }

    [Test]
    public async Task Handshake_that_does_not_finish_should_close_its_socket(
        [Values] bool dialled, [Values] bool isCancelled)
    {
        using TestStore node = new(s_security);
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        using Socket listener = RawPeer.Listen(out NodeAddress address);
        using RawPeer peer = await RawPeer.ConnectAsync(address, Cancel);
        using Socket socket = await listener.AcceptAsync(Cancel);
        await peer.SendAsync([HandshakeMessage.TlsHandshake]);

        // With the first byte at hand, the listener is inside TLS before it has to wait.
        await socket.ReceiveAsync(new byte[1], SocketFlags.Peek, Cancel);
        Task upgrading =
            new TlsStreams(node.Store, allowsPlain: false).UpgradeAsync(socket, dialled, stop.Token).AsTask();
        if (isCancelled)
        {
            await stop.CancelAsync();
        }
        else
        {
            peer.EndSending();
        }

        await Assert.ThatAsync(
            () => upgrading,
            Throws.InstanceOf(isCancelled ? typeof(OperationCanceledException) : typeof(HandshakeException)));
        Assert.That(() => socket.Available, Throws.TypeOf<ObjectDisposedException>());
    }

    /// <summary>The records of TLS have the types 0x14 to 0x17.</summary>
    [TestCase("13", TransportFailureReason.Garbage, "not a NodeGroups handshake")]
    [TestCase("14", TransportFailureReason.NotTrusted, "the TLS handshake failed.")]
    [TestCase("17", TransportFailureReason.NotTrusted, "the TLS handshake failed.")]
    [TestCase("18", TransportFailureReason.Garbage, "not a NodeGroups handshake")]
    [TestCase("485454502F", TransportFailureReason.Garbage, "the peer is an HTTP server, not a node.")]
    [TestCase("15030300020228", TransportFailureReason.NotTrusted, "the TLS handshake failed.")]
    [TestCase("15030300020246", TransportFailureReason.NotTrusted, "the peer supports neither TLS 1.2 nor 1.3")]
    [TestCase("160301004A020000460301", TransportFailureReason.NotTrusted, "the peer uses TLS 1.0,")]
    [TestCase("160302004A020000460302", TransportFailureReason.NotTrusted, "the peer uses TLS 1.1,")]
    public void Failed_dial_should_be_explained_by_the_first_bytes(
        string opening, TransportFailureReason reason, string cause)
    {
        HandshakeException failure = TlsStreams.Explain(Convert.FromHexString(opening), hasEnded: false);

        Assert.That(failure.Reason, Is.EqualTo(reason));
        Assert.That(failure.Message, Does.Contain(cause));
        Assert.That(failure.IsTransient, Is.False);
        Assert.That(failure.IsPlainPeer, Is.False);
    }

    [Test]
    public void Listener_that_ends_without_a_byte_should_be_dialled_with_TLS_again()
    {
        HandshakeException failure = TlsStreams.Explain([], hasEnded: true);

        Assert.That(failure.Reason, Is.EqualTo(TransportFailureReason.NotEncrypted));
        Assert.That((failure.IsTransient, failure.IsPlainPeer), Is.EqualTo((true, false)));
    }
}
