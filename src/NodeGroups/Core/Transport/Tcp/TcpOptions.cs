using System.Net;
using System.Net.Sockets;

namespace NodeGroups.Transport;

/// <summary>Sets the socket options of TCP connections. Options that the operating system does not support are
/// skipped.</summary>
internal static class TcpOptions
{
    /// <summary>SIO_TCP_INITIAL_RTO, for which .NET has no name. Its value is the initial round trip, in two bytes, and
    /// the number of retransmissions.</summary>
    private const int InitialRetransmission = unchecked((int)0x98000011);

    private const byte NoRetransmission = 0xFE;

    private static readonly (SocketOptionLevel Level, SocketOptionName Name, int Value)[] s_options =
    [
        // Send small frames immediately.
        (SocketOptionLevel.Tcp, SocketOptionName.NoDelay, 1),

        // The operating system notices a peer that vanished.
        (SocketOptionLevel.Socket, SocketOptionName.KeepAlive, 1),
        (SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 15),
        (SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 5),
        (SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, 3),
    ];

    private static readonly (int Name, int Value)[] s_longestPause = [(44, 2000)];

    /// <summary>Linux options for which .NET has no names. Without the timeouts, Linux keeps a broken connection for 15
    /// minutes, and its retransmission backoff can last two minutes after the network has recovered. Other systems
    /// close the connection much sooner.</summary>
    private static readonly (int Name, int Value)[] s_linuxOptions =
    [
        // TCP_USER_TIMEOUT: unacknowledged bytes time out after the same 30 s as the keep-alive probes above.
        (18, 30_000),

        // TCP_NOTSENT_LOWAT: limits the unsent bytes in the socket. The rest stay in our queue, where membership probes
        // can overtake them. Otherwise probes would wait behind up to 4 MB.
        (25, 32 << 10),

        // TCP_RTO_MAX_MS: the longest retransmission delay. Older kernels would throw for each connection.
        .. OperatingSystem.IsOSPlatformVersionAtLeast("linux", 6, 15) ? s_longestPause : [],
    ];

    /// <summary>TCP_NOTSENT_LOWAT of macOS, whose buffers grow to 8 MiB.</summary>
    private static readonly (int Name, int Value)[] s_macOptions = [(0x201, 32 << 10)];

    public static void Set(Socket socket)
    {
        foreach ((SocketOptionLevel level, SocketOptionName name, int value) in s_options)
        {
            Try(() => socket.SetSocketOption(level, name, value));
        }

        (int, int)[] others = OperatingSystem.IsMacOS() ? s_macOptions : [];
        foreach ((int name, int value) in OperatingSystem.IsLinux() ? s_linuxOptions : others)
        {
            Try(() => socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, name, BitConverter.GetBytes(value)));
        }
    }

    /// <summary>Makes a refused loopback dial fail immediately. By default, Windows retries for two seconds.</summary>
    /// <param name="address">The dialled address. Loopback loses no packets, so it needs no retransmission.</param>
    /// <param name="isWindows">Whether this is Windows.</param>
    /// <param name="control">Sends a control code and its value to the socket.</param>
    public static void SetForDial(IPAddress address, bool isWindows, Action<int, byte[]> control)
    {
        if (isWindows && IPAddress.IsLoopback(address))
        {
            Try(() => control(InitialRetransmission, [0xFF, 0xFF, NoRetransmission, 0]));
        }
    }

    /// <summary>Sends a reset when the socket is closed.</summary>
    public static void ResetOnClose(Socket socket)
    {
        try
        {
            socket.LingerState = new LingerOption(true, 0);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // It is closed already.
        }
    }

    /// <summary>Sets an option, unless the system is too old for it.</summary>
    private static void Try(Action set)
    {
        try
        {
            set();
        }
        catch (SocketException)
        {
            // Windows Server 2016 has no count of keep-alive probes, for example.
        }
    }
}
