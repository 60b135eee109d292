using System.Net.Sockets;

namespace NodeGroups.Transport;

/// <summary>Uses sockets without encryption.</summary>
internal sealed class PlainStreams : IStreamUpgrade
{
    /// <summary>Gets the only instance.</summary>
    public static PlainStreams Instance { get; } = new();

    /// <inheritdoc/>
    public bool AllowsPlain => false;

    /// <inheritdoc/>
    public ValueTask<UpgradedStream> UpgradeAsync(
        Socket socket, bool dialled, CancellationToken cancellationToken) =>
        new(new UpgradedStream(new NetworkStream(socket, ownsSocket: true), PeerProof.None));
}
