using System.Net.Sockets;

namespace NodeGroups.Transport;

/// <summary>Provides unencrypted streams for TCP connections without TLS.</summary>
internal sealed class PlainStreams : IStreamUpgrade
{
    public static PlainStreams Instance { get; } = new();

    /// <inheritdoc/>
    public bool AllowsPlain => false;

    /// <inheritdoc/>
    public ValueTask<UpgradedStream> UpgradeAsync(
        Socket socket, bool dialled, CancellationToken cancellationToken) =>
        new(new UpgradedStream(new NetworkStream(socket, ownsSocket: true), PeerProof.None));
}
