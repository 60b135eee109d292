using Microsoft.Extensions.Hosting;

namespace NodeGroups.Campaign;

/// <summary>Publishes a message and calls a member every ten seconds.</summary>
internal sealed class LightApplication(INode node, TimeProvider clock) : BackgroundService
{
    private static readonly Topic<int> s_news = Topic.Create<int>("news");
    private static readonly RpcMethod<int, int> s_echo = RpcMethod.Create<int, int>("echo");

    public long Published { get; private set; }

    public long Received { get; private set; }

    /// <summary>Gets or sets whether it publishes and calls no more.</summary>
    public bool IsQuiet { get; set; }

    /// <summary>Gets how often a member was declared dead in this node's view.</summary>
    public long Failed { get; private set; }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using IDisposable handler = node.Handle(s_echo, static (value, _, _) => ValueTask.FromResult(value));
        await Task.WhenAll(ReadAsync(stoppingToken), WatchAsync(stoppingToken), WorkAsync(stoppingToken));
    }

    private async Task WorkAsync(CancellationToken stopping)
    {
        using PeriodicTimer timer = new(TimeSpan.FromSeconds(10), clock);
        for (int round = 0; await timer.WaitForNextTickAsync(stopping) && !IsQuiet; round++)
        {
            Published++;
            await node.All.GossipAsync(s_news, round, stopping);
            try
            {
                await node.All.CallAnyAsync(s_echo, round, cancellationToken: stopping);
            }
            catch (CallFailedException)
            {
                // A network with losses has lost the request or the reply.
            }
        }
    }

    private async Task ReadAsync(CancellationToken stopping)
    {
        await using ISubscription<int> news = node.All.Subscribe(s_news);
        await foreach (Rumor<int> _ in news.WithCancellation(stopping))
        {
            Received++;
        }
    }

    private async Task WatchAsync(CancellationToken stopping)
    {
        await foreach (GroupViewChange change in node.All.WatchAsync(stopping))
        {
            Failed += change.Failed.Count;
        }
    }
}
