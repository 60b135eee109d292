using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>A port on loopback whose connections lead to another address, with a delay in both directions.</summary>
internal sealed class DistantLink : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly TimeSpan _delay;

    public DistantLink(TimeSpan roundTrip)
    {
        _delay = roundTrip / 2;
        _listener.Start();
    }

    public NodeAddress Address => NodeAddress.Parse(_listener.LocalEndpoint.ToString()!);

    public void LeadTo(NodeAddress target) => _ = AcceptAsync(target);

    public void Dispose() => _listener.Dispose();

    private static async Task ReadAsync(Stream from, ChannelWriter<(long At, byte[] Bytes)> underway)
    {
        byte[] buffer = new byte[64 << 10];
        try
        {
            while (await from.ReadAsync(buffer) is > 0 and int count)
            {
                underway.TryWrite((Stopwatch.GetTimestamp(), buffer[..count]));
            }
        }
        finally
        {
            underway.Complete();
        }
    }

    private async Task AcceptAsync(NodeAddress target)
    {
        while (true)
        {
            _ = ConnectAsync(await _listener.AcceptTcpClientAsync(), target);
        }
    }

    private async Task ConnectAsync(TcpClient accepted, NodeAddress target)
    {
        using TcpClient near = accepted;
        using TcpClient far = new();
        near.NoDelay = far.NoDelay = true;
        await far.ConnectAsync(target.Host, target.Port);
        await Task.WhenAny(CopyAsync(near.GetStream(), far.GetStream()), CopyAsync(far.GetStream(), near.GetStream()));
    }

    private async Task CopyAsync(Stream from, Stream to)
    {
        Channel<(long At, byte[] Bytes)> underway = Channel.CreateUnbounded<(long, byte[])>();
        _ = ReadAsync(from, underway.Writer);
        await foreach ((long at, byte[] bytes) in underway.Reader.ReadAllAsync())
        {
            while ((_delay - Stopwatch.GetElapsedTime(at)).TotalMilliseconds is > 0 and double left)
            {
                await Task.Delay((int)Math.Ceiling(left));
            }

            await to.WriteAsync(bytes);
        }
    }
}
