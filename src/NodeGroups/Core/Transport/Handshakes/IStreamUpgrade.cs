using System.Net.Sockets;

namespace NodeGroups.Transport;

/// <summary>Turns a connected socket into the stream for the handshake and frames, either with TLS or
/// unencrypted.</summary>
internal interface IStreamUpgrade
{
    /// <summary>Gets whether a node without TLS is dialled again without encryption.</summary>
    bool AllowsPlain { get; }

    /// <summary>Creates the stream for the handshake and all frames, and checks the other end.</summary>
    /// <exception cref="HandshakeException">The two nodes do not use the same protocol.</exception>
    ValueTask<UpgradedStream> UpgradeAsync(Socket socket, bool dialled, CancellationToken cancellationToken);
}
