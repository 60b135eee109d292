using System.Globalization;

namespace NodeGroups.Trials;

/// <summary>Subscribes to topics that have messages already, while others fall behind and catch up.</summary>
internal static class SubscribeWhileHeld
{
    private static readonly Topic<int> s_read = Topic.Create<int>("read");
    private static readonly RpcMethod<int, int> s_echo = RpcMethod.Create<int, int>("stress.echo");

    public static StressCase Case { get; } = new(
        "subscribe-while-held",
        "A node must go on when somebody subscribes while publishers are held back.",
        RunAsync);

    private static async Task<string> RunAsync(TimeSpan time)
    {
        (Node node, IGroup group) = await HeldGroups.StartAsync();
        node.Handle(s_echo, (value, _, _) => ValueTask.FromResult(value));
        using CancellationTokenSource over = new(time);
        int[] subscribed = new int[2];
        Func<Task>[] work =
        [
            () => ReadAsync(group, over.Token),
            () => ReadAsync(group, over.Token),
            () => PublishAsync(group, s_read, over.Token),
            () => PublishAsync(group, Topic.Create<int>("unread.1"), over.Token),
            () => PublishAsync(group, Topic.Create<int>("unread.2"), over.Token),
            () => SubscribeAsync(group, 0, subscribed, over.Token),
            () => SubscribeAsync(group, 1, subscribed, over.Token),
            () => WatchAsync(node, over.Token),
        ];
        await HeldGroups.RunAllAsync(work);
        await node.DisposeAsync();
        return string.Create(CultureInfo.InvariantCulture, $"{subscribed.Sum():N0} subscriptions.");
    }

    private static async Task ReadAsync(IGroup group, CancellationToken cancellationToken)
    {
        await using ISubscription<int> subscription = group.Subscribe(s_read, HeldGroups.SmallBuffer);
        await foreach (Rumor<int> rumor in subscription.WithCancellation(cancellationToken))
        {
            Thread.SpinWait(100);
        }
    }

    private static async Task PublishAsync(IGroup group, Topic<int> topic, CancellationToken cancellationToken)
    {
        for (int i = 0; ; i++)
        {
            await group.GossipAsync(topic, i, cancellationToken);
        }
    }

    private static async Task SubscribeAsync(
        IGroup group, int task, int[] subscribed, CancellationToken cancellationToken)
    {
        while (true)
        {
            Topic<int> topic = Topic.Create<int>($"new.{task}.{subscribed[task]}");
            for (int i = 0; i < 4; i++)
            {
                await group.GossipAsync(topic, i, cancellationToken);
            }

            await group.Subscribe(topic, HeldGroups.SmallBuffer).DisposeAsync();
            subscribed[task]++;
        }
    }

    private static async Task WatchAsync(Node node, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await Task.Run(
                    () => node.CallAsync(node.Address, s_echo, 1, null, cancellationToken).AsTask(), cancellationToken)
                    .WaitAsync(HeldGroups.Patience, cancellationToken);
            }
            catch (TimeoutException)
            {
                throw new StressFailedException("the node has stood still for 10 s.");
            }

            await Task.Delay(100, cancellationToken);
        }
    }
}
