using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace NodeGroups.Transport;

/// <summary>Opens the listening socket and the outgoing sockets of the TCP transport.</summary>
internal static class TcpSockets
{
    private const int Backlog = 512;

    /// <summary>Listens at the context's address. If its host name has several IP addresses, loopback addresses are
    /// tried last.</summary>
    /// <exception cref="TransportException">The node cannot listen at the address.</exception>
    public static async Task<Socket> ListenAsync(TransportContext context, CancellationToken cancellationToken)
    {
        NodeAddress address = context.Listen;
        try
        {
            IPAddress[] found = await context.Resolver
                .FindAsync(address.Host, context.Limits.DialTimeout, cancellationToken).ConfigureAwait(false);
            Socket socket = ListenAtFirst(
                [.. found.Where(static ip => !IPAddress.IsLoopback(ip)), .. found.Where(IPAddress.IsLoopback)],
                address.Port);
            if (HostResolver.ParseAddress(address.Host) is null)
            {
                LogAddress(context, ((IPEndPoint)socket.LocalEndPoint!).Address);
            }

            return socket;
        }
        catch (SocketException e)
        {
            string advice = Advise(e.SocketErrorCode, OperatingSystem.IsWindows());
            throw new TransportException($"Cannot listen at {address}: {advice}.", e);
        }
        catch (TimeoutException e)
        {
            throw new TransportException(
                $"Cannot listen at {address}: the DNS lookup timed out. Set Listen to an IP address.", e);
        }
    }

    /// <summary>Explains an error of listening, and what to do about it.</summary>
    public static string Advise(SocketError error, bool isWindows) => error switch
    {
        SocketError.AddressAlreadyInUse =>
            "the address is already in use. Stop the other process, choose another port, or use port 0 for any free "
            + "port",
        SocketError.AddressNotAvailable =>
            "this machine does not have that address. Set Listen to one of its addresses",
        SocketError.AccessDenied when isWindows =>
            "access is denied, because another process uses the port exclusively or Windows has reserved it (see netsh "
            + "int ipv4 show excludedportrange tcp). Choose another port, or use port 0 for any free port",
        SocketError.AccessDenied => "access is denied. Choose port 1024 or higher, or use port 0 for any free port",
        SocketError.HostNotFound or SocketError.NoData => "the host name was not found. Check the Listen address",
        SocketError.TryAgain or SocketError.NoRecovery =>
            "the host name could not be resolved. Check the DNS server, or set Listen to an IP address",
        _ => $"socket error {error}. Check the Listen address",
    };

    /// <exception cref="SocketException">The connection failed.</exception>
    /// <exception cref="HandshakeException">The process has too few file descriptors left.</exception>
    public static async Task<Socket> ConnectAsync(IPEndPoint address, CancellationToken cancellationToken)
    {
        Socket socket = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (DescriptorReserve.Has(socket))
            {
                throw HandshakeException.OutOfDescriptors();
            }

            TcpOptions.SetForDial(
                address.Address, OperatingSystem.IsWindows(), (code, value) => socket.IOControl(code, value, null));
            await socket.ConnectAsync(address, cancellationToken).ConfigureAwait(false);
            TcpOptions.Set(socket);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Listens at the first address that belongs to this machine.</summary>
    private static Socket ListenAtFirst(IPAddress[] addresses, int port)
    {
        for (int i = 0; ; i++)
        {
            try
            {
                return Listen(new IPEndPoint(addresses[i], port));
            }
            catch (SocketException e)
                when (e.SocketErrorCode == SocketError.AddressNotAvailable && i < addresses.Length - 1)
            {
                // A name can belong to several machines.
            }
        }
    }

    private static Socket Listen(IPEndPoint address)
    {
        Socket socket = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (address.Address.Equals(IPAddress.IPv6Any))
            {
                socket.DualMode = true;
            }

            socket.Bind(address);
            socket.Listen(Backlog);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static void LogAddress(TransportContext context, IPAddress address)
    {
        string host = context.Listen.Host;
        bool isHidden = IPAddress.IsLoopback(address)
            && host != "localhost" && !host.EndsWith(".localhost", StringComparison.Ordinal);
        string advice = isHidden
            ? " Other machines cannot reach a loopback address. Set Listen to an IP address of this machine."
            : string.Empty;
        ILogger logger = context.LoggerFactory.CreateLogger(LogCategories.Transport);
        TransportLog.ListensAtName(
            logger, isHidden ? LogLevel.Warning : LogLevel.Information, host, address, advice);
    }
}
