namespace NodeGroups.Campaign;

/// <summary>Has one subscription for each of hundreds of clients, as an endpoint for server-sent events does. The
/// clients of an instance get the same messages in the same order, and none drops any.</summary>
internal sealed class ClientStreamWorkload(IServiceProvider services) : Workload(services)
{
    private const int Clients = 300;

    private static readonly Topic<ReadOnlyMemory<byte>> s_prices = Topic.CreateBytes("prices");

    /// <summary>The numbers of the messages, in the order in which the fastest client has read them.</summary>
    private readonly List<long> _numbers = [];
    private readonly List<ISubscription<ReadOnlyMemory<byte>>> _subscriptions = [];

    public override async Task RunAsync(CancellationToken stopping)
    {
        // The first subscription would also get earlier messages.
        await Instance.Group.Subscribe(s_prices).DisposeAsync();
        _subscriptions.AddRange(Enumerable.Range(0, Clients).Select(_ => Instance.Group.Subscribe(s_prices)));
        await Task.WhenAll(_subscriptions.Select(ReadAsync));

        async Task ReadAsync(ISubscription<ReadOnlyMemory<byte>> subscription, int client)
        {
            // Most clients read in batches, so that messages wait for them.
            TimeSpan pause = TimeSpan.FromSeconds(client % 30);
            int position = 0;
            await foreach (Rumor<ReadOnlyMemory<byte>> rumor in subscription.WithCancellation(stopping))
            {
                CheckOrder(position++, NumberedBytes.Read(rumor.Value.Span, Referee));
                if (position == _numbers.Count)
                {
                    await Task.Delay(pause, Clock, stopping);
                }
            }
        }
    }

    public override async Task ServeAsync()
    {
        for (int left = Referee.Random.Next(30) == 0 ? 100 : 1; left > 0; left--)
        {
            await Instance.Group.GossipAsync(s_prices, NumberedBytes.Create(Referee.NextNumber(), 200));
        }
    }

    public override void Check()
    {
        if (_subscriptions.Sum(static one => one.Dropped) is > 0 and long dropped)
        {
            Report($"Its clients have dropped {dropped} messages.");
        }
    }

    private void CheckOrder(int position, long number)
    {
        if (position == _numbers.Count)
        {
            _numbers.Add(number);
        }
        else if (_numbers[position] != number)
        {
            Report($"One client has got the message {number} where another one has got {_numbers[position]}.");
        }
    }
}
