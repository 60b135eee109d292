using System.Text.Json;

namespace NodeGroups.Trials;

/// <summary>A node whose application acts up: it serves, publishes, subscribes and calls until it is told to
/// end.</summary>
internal sealed class ChaosNode : IAsyncDisposable
{
    public static readonly RpcMethod<int, int> Echo = RpcMethod.Create<int, int>("chaos.echo");

    private const string Service = "chaos";
    private static readonly RpcMethod<HostileValue, HostileValue> s_act =
        RpcMethod.Create<HostileValue, HostileValue>("chaos.act");

    private static readonly Topic<HostileValue> s_news = Topic.Create<HostileValue>("chaos.news");

    private readonly CancellationTokenSource _ending = new();
    private readonly ChaosCounts _counts;
    private Task _work = Task.CompletedTask;

    private ChaosNode(Node node, ChaosCounts counts)
    {
        Node = node;
        _counts = counts;
    }

    public Node Node { get; }

    /// <summary>Starts a node that joins through others and begins to act up.</summary>
    public static async Task<ChaosNode> StartAsync(
        string name, IEnumerable<ChaosNode> others, ChaosCounts counts, CancellationToken cancellationToken)
    {
        NodeOptions options = NodeOptions.Local();
        options.Name = name;
        options.LoggerFactory = new HostileLogger();
        options.HandlerConcurrencyLimit = 16;
        options.Services[Service] = SetUpAsync;
        foreach (ChaosNode other in others)
        {
            options.Seeds.Add(other.Node.Address);
        }

        options.Handle(Echo, static (value, _, _) => ValueTask.FromResult(value));
        options.Handle(s_act, ActAsync);
        ChaosNode node = new(await Node.StartAsync(options, cancellationToken), counts);
        node._work = Task.WhenAll(
            Task.Run(node.CallAsync, cancellationToken),
            Task.Run(node.CallAsync, cancellationToken),
            Task.Run(node.PublishAsync, cancellationToken),
            Task.Run(node.SubscribeAsync, cancellationToken),
            Task.Run(node.ShareAsync, cancellationToken));
        return node;
    }

    /// <summary>Ends what the application does; the node lives on.</summary>
    public async Task CalmAsync()
    {
        await _ending.CancelAsync();
        await _work;
    }

    public async ValueTask DisposeAsync()
    {
        await CalmAsync();
        await Node.DisposeAsync();
        _ending.Dispose();
    }

    private static async ValueTask SetUpAsync(ServiceContext context, CancellationToken cancellationToken)
    {
        HostileCode.Act();
        context.OnRemoved(static () =>
        {
            HostileCode.Act();
            return ValueTask.CompletedTask;
        });
        await Task.Yield();
        HostileCode.Act();
    }

    private static async ValueTask<HostileValue> ActAsync(
        HostileValue value, CallContext call, CancellationToken cancellationToken)
    {
        using CancellationTokenRegistration cancelled = cancellationToken.Register(HostileCode.Act);
        HostileCode.Act();
        await Task.Delay(Random.Shared.Next(3), cancellationToken);
        HostileCode.Act();
        return value;
    }

    /// <summary>Repeats something until the end, whatever it throws.</summary>
    private async Task RepeatAsync(Func<CancellationToken, Task> act)
    {
        while (!_ending.IsCancellationRequested)
        {
            try
            {
                await act(_ending.Token);
            }
            catch (Exception)
            {
                // That is what chaos is for. Without a pause nothing else would run.
                await Task.Yield();
            }
        }
    }

    private Task CallAsync() => RepeatAsync(async ending =>
    {
        using CancellationTokenSource cancelled = CancellationTokenSource.CreateLinkedTokenSource(ending);
        if (Random.Shared.Next(4) == 0)
        {
            cancelled.CancelAfter(Random.Shared.Next(5));
        }

        TimeSpan timeout = TimeSpan.FromMilliseconds(Random.Shared.Next(1, 500));
        CallOptions options = CallOptions.Default with { Timeout = timeout };
        Task call = Random.Shared.Next(3) switch
        {
            0 => Node.All.CallAllAsync(s_act, new HostileValue(1), options, cancelled.Token).AsTask(),
            1 => Node.All.CallAnyAsync(s_act, new HostileValue(2), options, cancelled.Token).AsTask(),
            _ => Node.All.CallFirstAsync(Echo, 3, options, cancelled.Token).AsTask(),
        };
        await _counts.WatchAsync(call, timeout);
    });

    private Task PublishAsync() => RepeatAsync(async ending =>
    {
        await Node.All.GossipAsync(s_news, new HostileValue(Random.Shared.Next(1000)), ending);
        _counts.CountMessage();
        await Task.Delay(1, ending);
    });

    private Task SubscribeAsync() => RepeatAsync(async ending =>
    {
        await using ISubscription<HostileValue> news =
            Node.All.Subscribe(s_news, new SubscriptionOptions { BufferLimit = 16 });
        int left = Random.Shared.Next(1, 100);
        await foreach (Rumor<HostileValue> rumor in news.WithCancellation(ending))
        {
            HostileCode.Act();
            if (--left == 0)
            {
                break;
            }
        }
    });

    private Task ShareAsync() => RepeatAsync(async ending =>
    {
        await Node.All.ActivateServiceAsync(Service, JsonSerializer.SerializeToElement(Random.Shared.Next(3)), ending);
        Schedule schedule = await Node.ScheduleAsync(TimeSpan.FromMilliseconds(5), s_act, new HostileValue(4), ending);
        await Task.Delay(100, ending);
        await Node.Local.CancelScheduleAsync(schedule.Id, ending);
        await Node.All.RemoveServiceAsync(Service, ending);
    });
}
