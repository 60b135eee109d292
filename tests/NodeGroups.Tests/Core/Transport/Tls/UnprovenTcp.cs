using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>Opens transports that do not judge their own certificate.</summary>
internal sealed class UnprovenTcp : ITransportFactory
{
    public async ValueTask<ITransport> OpenAsync(
        TransportContext context, CancellationToken cancellationToken = default)
    {
        CredentialStore store = new(context, context.Security!, NullLogger.Instance, isMember: false);
        Socket listener = await TcpSockets.ListenAsync(context, cancellationToken);
        TcpTransport transport = new(context, listener, new TlsStreams(store, allowsPlain: false), store);
        transport.Start();
        return transport;
    }
}
