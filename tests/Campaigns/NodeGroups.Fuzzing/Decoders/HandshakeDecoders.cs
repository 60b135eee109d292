using System.Buffers.Binary;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Fuzzing;

/// <summary>The first bytes of connections, from peers and from strangers.</summary>
internal static class HandshakeDecoders
{
    private static readonly Type[] s_handled = [typeof(HandshakeException), typeof(IOException)];

    private static readonly HandshakeMessage s_hello = new(HandshakeKind.Hello, 2, 2)
    {
        ClusterId = "default",
        NodeId = new NodeId(3, 4),
        Host = "10.0.0.5",
        Port = 7400,
        Dial = 5,
        Seen = 4,
    };

    private static readonly Func<Peer, CancellationToken, Task<bool>> s_check = static (_, _) => Task.FromResult(true);

    private static readonly Handshake s_handshake = new(
        new TransportContext { NodeId = new NodeId(1, 2), ClusterId = "default", Listen = NodeAddress.Loopback(7400) },
        NodeAddress.Loopback(7400));

    public static IReadOnlyList<Decoder> All { get; } =
    [
        new("hello", [s_hello.Encode(), (s_hello with { IsIdentityQuery = true, Host = "" }).Encode()], Accept)
        {
            Handled = s_handled,
            Seal = SealLength,
        },
        new("accept", [(s_hello with { Kind = HandshakeKind.Accept, Dial = 0, IsIdentityQuery = true }).Encode()], Dial)
        {
            Handled = s_handled,
            Seal = SealLength,
        },
        new("refusal", [Refuse(TransportFailureReason.Limit), Refuse(TransportFailureReason.NotEncrypted)], Explain)
        {
            Seal = SealLength,
        },
        new("certificate-names", [CreateNames()], ReadNames),
    ];

    private static byte[] Refuse(TransportFailureReason reason) =>
        HandshakeMessage.Reject(reason, "a limit of connections is reached.").Encode();

    private static byte[] CreateNames()
    {
        SubjectAlternativeNameBuilder names = new();
        names.AddDnsName("n1.example");
        names.AddIpAddress(IPAddress.Loopback);
        names.AddUri(CertificateNames.UriOf(s_hello.NodeId));
        return names.Build().RawData;
    }

    /// <summary>Reads what a node that dials sends, with the first byte apart, as a node with a key does.</summary>
    private static Func<bool> Accept(byte[] bytes)
    {
        ProtocolSniffingStream opening = new(new InputStream(bytes));
        return () =>
        {
            Result.Of(opening.ReceiveFirstAsync(CancellationToken.None));
            opening.StopRecording();
            Task<HandshakeResult> accepted = s_handshake.AcceptAsync(
                new UpgradedStream(opening, PeerProof.None), IPAddress.Loopback, s_check, CancellationToken.None);
            return !Result.Of(new ValueTask<HandshakeResult>(accepted)).Peer.Id.IsNone;
        };
    }

    /// <summary>Reads the answer of a node that was dialled.</summary>
    private static Func<bool> Dial(byte[] bytes)
    {
        UpgradedStream stream = new(new InputStream(bytes), PeerProof.None);
        return () =>
        {
            Task<HandshakeResult> dialled = s_handshake.DialAsync(
                stream, IPAddress.Loopback, new DialNumbers(5, 4), isIdentityQuery: true, CancellationToken.None);
            return !Result.Of(new ValueTask<HandshakeResult>(dialled)).Peer.Id.IsNone;
        };
    }

    private static bool Explain(byte[] bytes) =>
        TlsStreams.Explain(bytes, hasEnded: false).Reason == TransportFailureReason.RefusedByPeer;

    private static bool ReadNames(byte[] bytes) => !CertificateNames.NodeIdOf(CertificateNames.Read([bytes])).IsNone;

    private static void SealLength(byte[] bytes)
    {
        if (bytes.Length >= HandshakeMessage.HeaderSize)
        {
            BinaryPrimitives.WriteUInt16LittleEndian(
                bytes.AsSpan(8), (ushort)(bytes.Length - HandshakeMessage.HeaderSize));
        }
    }
}
