using System.Threading.Channels;
using NodeGroups.Tests;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Backplane;
using ZiggyCreatures.Caching.Fusion.Backplane.StackExchangeRedis;

namespace NodeGroups.Caching.Tests;

/// <summary>FusionCache's backplanes for Redis. They keep no order, so their messages are counted.</summary>
internal sealed class CountedBackplanes(int instances)
{
    private readonly Channel<BackplaneMessage> _handled = Channel.CreateUnbounded<BackplaneMessage>();
    private int _published;

    public IFusionCacheBackplane Create() =>
        new Counted(this, new RedisBackplane(new RedisBackplaneOptions { Configuration = TwinRuns.Redis }));

    public async Task WhenAllHandledAsync()
    {
        for (int missing = Interlocked.Exchange(ref _published, 0) * instances; missing > 0; missing--)
        {
            await _handled.Reader.ReadAsync();
        }
    }

    private sealed class Counted(CountedBackplanes counts, RedisBackplane redis) : IFusionCacheBackplane
    {
        public void Subscribe(BackplaneSubscriptionOptions options)
        {
            redis.Subscribe(new BackplaneSubscriptionOptions(
                options.CacheName,
                options.CacheInstanceId,
                options.ChannelName,
                options.ConnectHandler,
                Handle,
                options.ConnectHandlerAsync,
                async message => Handle(message)));

            void Handle(BackplaneMessage message)
            {
                options.IncomingMessageHandler!(message);
                counts._handled.Writer.TryWrite(message);
            }
        }

        public void Publish(BackplaneMessage message, FusionCacheEntryOptions options, CancellationToken token = default)
        {
            redis.Publish(message, options, token);
            Interlocked.Increment(ref counts._published);
        }

        public void Unsubscribe() => redis.Unsubscribe();

        public async ValueTask SubscribeAsync(BackplaneSubscriptionOptions options) => Subscribe(options);

        public async ValueTask PublishAsync(
            BackplaneMessage message, FusionCacheEntryOptions options, CancellationToken token = default) =>
            Publish(message, options, token);

        public ValueTask UnsubscribeAsync() => redis.UnsubscribeAsync();
    }
}
