using System.Buffers;
using System.Collections.Concurrent;
using System.CommandLine;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using NodeGroups.Benchmarks.Peers;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Links;

/// <summary>Gives connections on loopback a round trip, by relays that delay each direction by half of it. Loopback
/// alone hides the cost of waiting for a reply.</summary>
/// <param name="milliseconds">The round trip; 0 for no relays.</param>
internal sealed class DelayedNetwork(double milliseconds) : IDisposable
{
    private const int PieceBytes = 256 << 10;

    /// <summary>The pieces that a direction keeps, after which its sender waits.</summary>
    private const int PieceLimit = 256;

    private readonly ConcurrentBag<Socket> _listeners = [];
    private readonly long _delay = milliseconds > 0 && OperatingSystem.IsWindows()
        ? throw new UsageException("--round-trip is not available on Windows, which has no precise sleep.")
        : (long)(milliseconds / 2000 * Stopwatch.Frequency);

    public static Option<double> CreateOption() => Declare.Number(
        "--round-trip",
        "The milliseconds that a relay adds to each round trip between servers, also for the peer. Not on Windows.",
        0.0,
        0.0,
        100);

    /// <summary>Returns the address at which a server on loopback is a round trip away.</summary>
    public string Reach(string address)
    {
        if (_delay == 0)
        {
            return address;
        }

        Socket listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        _listeners.Add(listener);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        Start(() => Accept(listener, IPEndPoint.Parse(address)));
        return $"{listener.LocalEndPoint}";
    }

    /// <summary>Configures the node of a server to be a round trip away from the other nodes.</summary>
    public void Place(ProcessStartInfo server)
    {
        if (_delay > 0)
        {
            string address = $"127.0.0.1:{BrokerServer.FindFreePorts(1)[0]}";
            server.Environment["NodeGroups__Listen"] = address;
            server.Environment["NodeGroups__Advertise"] = Reach(address);
        }
    }

    /// <remarks>A relayed connection ends with its servers.</remarks>
    public void Dispose() => Array.ForEach([.. _listeners], static listener => listener.Dispose());

    /// <remarks>The relays have their own threads, because timers have a resolution of a millisecond.</remarks>
    private static void Start(Action work, Action? onEnd = null) => new Thread(() =>
    {
        try
        {
            work();
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // One side has closed its connection.
        }

        onEnd?.Invoke();
    })
    { IsBackground = true }.Start();

    private static void Send(BlockingCollection<Piece> pieces, Socket destination)
    {
        foreach (Piece piece in pieces.GetConsumingEnumerable())
        {
            TimeSpan left = Stopwatch.GetElapsedTime(Stopwatch.GetTimestamp(), piece.Due);
            _ = left > TimeSpan.Zero ? Sleep((uint)left.TotalMicroseconds) : 0;
            destination.Send(piece.Bytes, 0, piece.Length, SocketFlags.None, out _);
            ArrayPool<byte>.Shared.Return(piece.Bytes);
        }
    }

    [DllImport("libc", EntryPoint = "usleep")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Sleep(uint microseconds);

    private void Accept(Socket listener, IPEndPoint target)
    {
        while (true)
        {
            Socket client = listener.Accept();
            Socket server = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            client.NoDelay = true;
            try
            {
                server.Connect(target);
                Relay(client, server);
                Relay(server, client);
            }
            catch (SocketException)
            {
                server.Dispose();
                client.Dispose();
            }
        }
    }

    private void Relay(Socket source, Socket destination)
    {
        BlockingCollection<Piece> pieces = new(PieceLimit);
        Start(() => Receive(source, pieces), pieces.CompleteAdding);
        Start(() => Send(pieces, destination), destination.Dispose);
    }

    private void Receive(Socket source, BlockingCollection<Piece> pieces)
    {
        byte[] buffer = new byte[PieceBytes];
        while (source.Receive(buffer) is > 0 and int length)
        {
            Piece piece = new(ArrayPool<byte>.Shared.Rent(length), length, Stopwatch.GetTimestamp() + _delay);
            buffer.AsSpan(0, length).CopyTo(piece.Bytes);
            pieces.Add(piece);
        }
    }

    private readonly record struct Piece(byte[] Bytes, int Length, long Due);
}
