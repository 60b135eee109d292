using NodeGroups.Benchmarks.Peers;
using StackExchange.Redis;

namespace NodeGroups.Benchmarks.Values;

/// <summary>A Redis server without persistence, and a connection for each instance. A change is a <c>SET</c> and a
/// <c>PUBLISH</c> of the value, sent together.</summary>
internal sealed class RedisChanges(BrokerServer server) : IAsyncDisposable
{
    private static readonly RedisChannel s_channel = RedisChannel.Literal("changes");

    private readonly List<ConnectionMultiplexer> _instances = [];

    /// <summary>Gets the number of changes that the instances have received.</summary>
    public DeliveryCounter Seen { get; } = new();

    public static async Task<RedisChanges> StartAsync(string program, int instances)
    {
        RedisChanges redis = new(await BrokerServer.StartRedisAsync(program));
        try
        {
            await redis.ConnectAsync(instances);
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

        await server.DisposeAsync();
    }

    private async Task ConnectAsync(int instances)
    {
        for (int i = 0; i < instances; i++)
        {
            _instances.Add(await ConnectionMultiplexer.ConnectAsync(server.Address));
            await _instances[i].GetSubscriber().SubscribeAsync(s_channel, (_, _) => Seen.Add());
        }
    }
}
