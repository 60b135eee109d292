using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Hosting;
using NodeGroups.Values;

namespace NodeGroups.Campaign;

/// <summary>The application of the ladder: one operation of each kind, and a stream.</summary>
internal sealed class LadderInstance(INode node, IDistributedCache cache) : BackgroundService
{
    public const int StreamMessageBytes = 30_000;

    private static readonly Topic<long> s_news = Topic.Create<long>("news");
    private static readonly Topic<ReadOnlyMemory<byte>> s_export = Topic.CreateBytes("export");
    private static readonly RpcMethod<long, long> s_echo = RpcMethod.Create<long, long>("echo");
    private static readonly byte[] s_session = new byte[200];

    private ISharedValues<long>? _values;

    /// <summary>Occurs with the number of each message that arrives.</summary>
    public event Action<long>? Received;

    /// <summary>Gets how many messages of the stream have arrived.</summary>
    public int Streamed { get; private set; }

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        node.Handle(s_echo, static (number, _, _) => ValueTask.FromResult(number));
        _values = await node.All.GetValuesAsync(ValueRule.Map, cancellationToken);
        await base.StartAsync(cancellationToken);
    }

    public async Task PublishAsync(long number) => await node.All.GossipAsync(s_news, number);

    public async Task CallAsync(long number) => await node.All.CallAnyAsync(s_echo, number);

    public async Task WriteValueAsync(long number) => await _values!.SetAsync($"{number % 64}", number);

    public Task WriteSessionAsync(long number) => cache.SetAsync($"{number % 64}", s_session);

    public async Task StreamAsync() => await node.All.GossipAsync(s_export, new byte[StreamMessageBytes]);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.WhenAll(
        ReadAsync(s_news, number => Received?.Invoke(number), stoppingToken),
        ReadAsync(s_export, _ => Streamed++, stoppingToken));

    private async Task ReadAsync<T>(Topic<T> topic, Action<T> receive, CancellationToken stopping)
    {
        await using ISubscription<T> subscription = node.All.Subscribe(topic);
        await foreach (Rumor<T> rumor in subscription.WithCancellation(stopping))
        {
            receive(rumor.Value);
        }
    }
}
