using StackExchange.Redis;

namespace NodeGroups.Benchmarks.Carriers;

/// <summary>A channel of a Redis server, over TLS.</summary>
internal sealed class RedisCarrier(string address, string certificateFile) : ICarrier
{
    private static readonly RedisChannel s_channel = RedisChannel.Literal("benchmark");
    private ISubscriber? _subscriber;

    public async Task OpenAsync(int participants, Action<ReadOnlyMemory<byte>>? receive)
    {
        ConfigurationOptions options = new() { EndPoints = { address }, Ssl = true };
        options.TrustIssuer(certificateFile);
        _subscriber = (await ConnectionMultiplexer.ConnectAsync(options)).GetSubscriber();
        if (receive is not null)
        {
            (await _subscriber.SubscribeAsync(s_channel)).OnMessage(message => receive(message.Message));
        }
    }

    public async ValueTask SendAsync(byte[] message) =>
        await _subscriber!.PublishAsync(s_channel, message, CommandFlags.FireAndForget);
}
