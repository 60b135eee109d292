using System.Net;
using System.Net.Sockets;

namespace NodeGroups.Transport;

/// <summary>The socket options of all connections. Options that a system does not know are skipped.</summary>
internal static class TcpOptions
{
    /// <summary>SIO_TCP_INITIAL_RTO, for which .NET has no name. Its value is the initial round trip, in two bytes, and
    /// the number of retransmissions.</summary>
    private const int InitialRetransmission = unchecked((int)0x98000011);

    private const byte NoRetransmission = 0xFE;

    private static readonly (SocketOptionLevel Level, SocketOptionName Name, int Value)[] s_options =
    [
        // Small frames leave at once.
        (SocketOptionLevel.Tcp, SocketOptionName.NoDelay, 1),

        // The operating system notices a peer that vanished.
        (SocketOptionLevel.Socket, SocketOptionName.KeepAlive, 1),
        (SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 15),
        (SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 5),
        (SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, 3),
    ];

    private static readonly (int Name, int Value)[] s_longestPause = [(44, 2000)];

    /// <summary>Options of Linux for which .NET has no names. Without the time-outs, Linux keeps a broken connection
    /// for a quarter of an hour, and repeats its bytes after ever longer pauses: up to two minutes after the network
    /// works again. Other systems end it much sooner.</summary>
    private static readonly (int Name, int Value)[] s_linuxOptions =
    [
        // TCP_USER_TIMEOUT: bytes may stay without an acknowledgement as long as the probes above without an answer.
        (18, 30_000),

        // TCP_NOTSENT_LOWAT: the socket takes only this much that it cannot send yet. The rest stays in our queue, where
        // probes overtake it. Otherwise they would wait behind up to 4 MB.
        (25, 32 << 10),

        // TCP_RTO_MAX_MS: the longest pause. On an older Linux it would cost an exception for each connection.
        .. OperatingSystem.IsOSPlatformVersionAtLeast("linux", 6, 15) ? s_longestPause : [],
    ];

    /// <summary>TCP_NOTSENT_LOWAT of macOS, whose buffers grow to 8 MiB.</summary>
    private static readonly (int Name, int Value)[] s_macOptions = [(0x201, 32 << 10)];

    /// <summary>Sets the options that the system knows.</summary>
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

    /// <summary>Lets a refused dial on this machine end at once. Windows repeats it for two seconds.</summary>
    /// <param name="address">The address dialled. On loopback no packet gets lost, so none needs to be
    /// repeated.</param>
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
