using NodeGroups;

namespace CustomTransportSample;

/// <summary>Connects the nodes of one machine through Unix sockets.</summary>
/// <param name="folder">The folder of the sockets, the same for all nodes. Anyone with access to it can impersonate any
/// node, so keep other users out.</param>
public sealed class UnixTransportFactory(string folder) : ITransportFactory
{
    /// <summary>Gets the traffic of all transports of this factory.</summary>
    public Traffic Traffic { get; } = new();

    /// <inheritdoc/>
    public ValueTask<ITransport> OpenAsync(TransportContext context, CancellationToken cancellationToken = default)
    {
        // Peers look for the file by the address that the node advertises.
        NodeAddress address = context.Advertise ?? context.Listen;
        if (address.Port == 0)
        {
            address = address.WithPort(context.Listen.Port);
        }

        SocketFolder sockets = new(folder);
        return new(new UnixTransport(context, sockets, sockets.Listen(address), Traffic));
    }
}
