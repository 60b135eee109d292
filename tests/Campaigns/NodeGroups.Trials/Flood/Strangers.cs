using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>The strangers of the trial <c>flood</c>: from several addresses they hold as many connections to a
/// node as it allows, and never finish a handshake. Started on a host of a <see cref="HostNetwork"/>; ends with its
/// standard input, or after a time.</summary>
internal sealed class Strangers
{
    /// <summary>The argument that makes this program one; the numbers of the target, of the first address and of
    /// addresses follow, then the seconds.</summary>
    public const string Switch = "strangers";

    /// <summary>Prints the same with the number of connections that are held.</summary>
    public const string Held = "held";

    /// <summary>Prints the same with the number of connections opened so far.</summary>
    public const string Attempts = "attempts";

    /// <summary>The connections that each address tries to hold.</summary>
    private const int PerAddress = 128;

    /// <summary>A node refuses a connection sooner.</summary>
    private static readonly TimeSpan s_refusal = TimeSpan.FromMilliseconds(250);

    /// <summary>The first bytes of a greeting, and those of a TLS handshake that has 512.</summary>
    private static readonly byte[][] s_openings =
        [[], [.. "NGRP"u8, 1, 2, 2, 0, 200, 0], [0x16, 3, 1, 2, 0, 1, 0, 1, 0xFC, 3, 3, .. new byte[200]]];

    private readonly IPEndPoint _target;
    private readonly CancellationToken _end;
    private readonly ConcurrentDictionary<Socket, long> _open = new();
    private int _attempts;

    private Strangers(IPEndPoint target, CancellationToken end)
    {
        _target = target;
        _end = end;
    }

    public static async Task<int> RunAsync(int target, int first, int addresses, int seconds)
    {
        using CancellationTokenSource end = new(TimeSpan.FromSeconds(seconds));
        Strangers self = new(new IPEndPoint(IPAddress.Parse(HostNetwork.AddressOf(target)), HostNode.Port), end.Token);
        Task connections = Task.WhenAll(
            from address in Enumerable.Range(first, addresses)
            from number in Enumerable.Range(0, PerAddress)
            select self.HoldAsync(IPAddress.Parse(HostNetwork.AddressOf(address)), number));
        while (await Console.In.ReadLineAsync() is { } line)
        {
            bool isHeld = line.StartsWith(Held, StringComparison.Ordinal);
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{(isHeld ? Held : Attempts)} {Stopwatch.GetTimestamp()} {(isHeld ? self.Count() : self._attempts)}"));
        }

        await end.CancelAsync();
        await connections;
        return 0;
    }

    private int Count() => _open.Count(one => Stopwatch.GetElapsedTime(one.Value) > s_refusal);

    /// <summary>Holds a connection, and opens another one when the node ends it.</summary>
    private async Task HoldAsync(IPAddress from, int number)
    {
        while (!_end.IsCancellationRequested)
        {
            using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                // Ended by a reset, a connection leaves its port free at once.
                socket.LingerState = new LingerOption(true, 0);
                socket.Bind(new IPEndPoint(from, 0));
                await socket.ConnectAsync(_target, _end);
                Interlocked.Increment(ref _attempts);
                _open.TryAdd(socket, Stopwatch.GetTimestamp());
                await SpeakAsync(socket, s_openings[number % s_openings.Length], isSlow: number % 2 == 0);
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException)
            {
                // The node has ended it, or time is over.
            }

            _open.TryRemove(socket, out _);
        }
    }

    /// <summary>Sends the opening, if slow a byte a second, then nothing until the node answers.</summary>
    private async Task SpeakAsync(Socket socket, byte[] opening, bool isSlow)
    {
        Task<int> answer = socket.ReceiveAsync(new byte[1], _end).AsTask();
        int step = isSlow ? 1 : opening.Length;
        for (int sent = 0; sent < opening.Length && !answer.IsCompleted; sent += step)
        {
            await socket.SendAsync(opening.AsMemory(sent, step), _end);
            if (isSlow)
            {
                await Task.WhenAny(answer, Task.Delay(TimeSpan.FromSeconds(1), _end));
            }
        }

        await answer;
    }
}
