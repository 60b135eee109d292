using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>The result of authenticating a connection's peer: the identity and key that TLS has verified, or the reason
/// to refuse the peer.</summary>
internal sealed record PeerProof
{
    /// <summary>The key id of a connection without encryption.</summary>
    public const string Plain = "plain";

    /// <summary>Gets the empty proof of a connection without encryption, where that is allowed.</summary>
    public static PeerProof None { get; } = new();

    /// <summary>Gets the id of the cluster key that the peer used, or the name of the authority of its certificate.
    /// <see cref="Plain"/> without encryption.</summary>
    public string KeyId { get; init; } = Plain;

    /// <summary>Gets the fingerprint of the credentials that this node used for the connection; empty without
    /// encryption.</summary>
    public string CredentialFingerprint { get; init; } = string.Empty;

    /// <summary>Gets the identity that the peer must keep when it renews its certificate; null without a certificate.
    /// It is not safe to print.</summary>
    public string? Identity { get; init; }

    /// <summary>Gets the name in the peer's certificate; null without one.</summary>
    public string? Name { get; init; }

    /// <summary>Gets the DNS names and URIs in the peer's certificate. They are not safe to print.</summary>
    public IReadOnlyList<string> Names { get; init; } = [];

    /// <summary>Gets whether the peer was admitted only by a name that unrelated services may also have, such as
    /// <c>localhost</c>.</summary>
    public bool SharesOnlyGenericName { get; init; }

    /// <summary>Gets the node id in the peer's certificate; none if it has none.</summary>
    public NodeId Id { get; init; }

    /// <summary>Gets the earliest expiry in the peer's certificate chain.</summary>
    public DateTimeOffset ExpiresAt { get; init; } = DateTimeOffset.MaxValue;

    /// <summary>Gets the reason to refuse the peer; null if it is accepted.</summary>
    public HandshakeException? Refusal { get; init; }

    /// <summary>Creates the proof of a peer that is refused.</summary>
    /// <param name="reason">The kind of reason.</param>
    /// <param name="problem">The problem for the log of this node.</param>
    /// <param name="reply">The reason for the peer.</param>
    public static PeerProof Refuse(TransportFailureReason reason, string problem, string reply) =>
        new() { Refusal = new HandshakeException(reason, problem, reply) };
}

/// <summary>A stream that is ready for the handshake, with the result of authenticating the other end.</summary>
internal readonly record struct UpgradedStream(Stream Stream, PeerProof Proof);
