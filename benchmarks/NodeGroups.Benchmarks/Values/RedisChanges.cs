using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using NodeGroups.Benchmarks.Peers;
using NodeGroups.Experiments;
using StackExchange.Redis;

namespace NodeGroups.Benchmarks.Values;

/// <summary>A Redis server without persistence, and a connection for each instance. A change is a <c>SET</c> and a
/// <c>PUBLISH</c> of the value, sent together.</summary>
internal sealed class RedisChanges(Process server) : IAsyncDisposable
{
    private static readonly RedisChannel s_channel = RedisChannel.Literal("changes");

    private readonly List<ConnectionMultiplexer> _instances = [];

    /// <summary>Gets the number of changes that the instances have received.</summary>
    public DeliveryCounter Seen { get; } = new();

    public static async Task<RedisChanges> StartAsync(string program, int instances)
    {
        if (!File.Exists(program))
        {
            throw new UsageException($"--redis: there is no file '{program}'.");
        }

        int port = FindFreePort();
        ProcessStartInfo start = new(program, ["--bind", "127.0.0.1", "--port", $"{port}", "--save", ""])
        {
            RedirectStandardOutput = true,
        };
        RedisChanges redis = new(Process.Start(start)!);
        try
        {
            await redis.ConnectAsync(port, instances);
            return redis;
        }
        catch
        {
            await redis.DisposeAsync();
            throw;
        }
    }

    public Task WriteAsync(string value)
    {
        IDatabase database = _instances[0].GetDatabase();
        return Task.WhenAll(database.StringSetAsync("key", value), database.PublishAsync(s_channel, value));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ConnectionMultiplexer instance in _instances)
        {
            await instance.DisposeAsync();
        }

        server.Kill();
        await server.WaitForExitAsync();
        server.Dispose();
    }

    private static int FindFreePort()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    private async Task ConnectAsync(int port, int instances)
    {
        string? line;
        do
        {
            line = await server.StandardOutput.ReadLineAsync()
                ?? throw new UsageException("--redis: the program has ended before it accepted connections.");
        }
        while (!line.Contains("Ready to accept", StringComparison.OrdinalIgnoreCase));

        for (int i = 0; i < instances; i++)
        {
            _instances.Add(await ConnectionMultiplexer.ConnectAsync($"127.0.0.1:{port}"));
            await _instances[i].GetSubscriber().SubscribeAsync(s_channel, (_, _) => Seen.Add());
        }
    }
}
