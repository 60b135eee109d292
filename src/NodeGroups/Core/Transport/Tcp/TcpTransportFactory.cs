using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using NodeGroups.Transport;

namespace NodeGroups;

/// <summary>Opens TCP transports, which nodes use by default. This type is stateless and thread-safe.</summary>
/// <remarks>Two nodes share one connection, which opens when the first frame is sent. With
/// <see cref="NodeOptions.Security"/>, they use mutual TLS. Without it, anyone who can reach the port can join the
/// cluster and make calls.</remarks>
public sealed class TcpTransportFactory : ITransportFactory
{
    /// <summary>Gets the factory. All nodes of a process can share it.</summary>
    public static TcpTransportFactory Instance { get; } = new();

    /// <inheritdoc/>
    public async ValueTask<ITransport> OpenAsync(
        TransportContext context, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(context);
        context.Limits.ThrowIfInvalid();
        if (context.ChooseSecurityForTcp is { } choose)
        {
            context.Security = choose();
        }

        ILogger logger = context.LoggerFactory.CreateLogger(LogCategories.Transport);
        CredentialStore? credentials = context.Security is null or { Source: PlainTextSource }
            ? null
            : new CredentialStore(context, context.Security, logger);
        Socket listener = await TcpSockets.ListenAsync(context, cancellationToken).ConfigureAwait(false);
        try
        {
            IStreamUpgrade upgrade = credentials is null
                ? PlainStreams.Instance
                : new TlsStreams(credentials, context.Security!.AllowInsecurePeers);
            TcpTransport transport = new(context, listener, upgrade, credentials);
            WarnOfPlainText(context, transport.LocalAddress, logger);
            transport.Start();
            context.OpenedTcp = transport;
            return transport;
        }
        catch
        {
            listener.Dispose();
            throw;
        }
    }

    private static void WarnOfPlainText(TransportContext context, NodeAddress bound, ILogger logger)
    {
        if (context.Security is { AllowInsecurePeers: true, Source: not PlainTextSource })
        {
            TransportLog.InsecurePeersAllowed(logger);
        }
        else if (context.Security is null && !IsLoopback(bound.Host))
        {
            TransportLog.PlainText(logger, bound, SecurityChoice.KeyVariable);
        }
    }

    internal static bool IsLoopback(string host) =>
        HostResolver.ParseAddress(host) is { } address ? IPAddress.IsLoopback(address) : host == "localhost";
}
