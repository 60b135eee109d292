using System.Diagnostics;

namespace NodeGroups.Benchmarks.Peers;

/// <summary>Messages from one node or from all.</summary>
/// <param name="system">The system.</param>
/// <param name="plan">What to measure.</param>
internal sealed class SpreadLoad(ISpreadSystem system, PeerPlan plan) : ILoad
{
    /// <summary>How many messages of a publisher may be on their way, so that no system is measured by its
    /// queues.</summary>
    private const int MostUnderway = 1024;

    private const int BytesUnderway = 8 << 20;

    /// <summary>How many single messages come first, so that nodes which connect when they have to send are connected
    /// as after some time of work.</summary>
    private const int CalmMessages = 200;
    private const int CalmMessagesOfEach = 24;

    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(10);

    private readonly DeliveryCounter _deliveries = new();
    private readonly byte[] _message = new byte[plan.Bytes];
    private readonly int _underway = Math.Clamp(BytesUnderway / plan.Bytes / plan.Publishers, 4, MostUnderway);
    private long _published;
    private volatile bool _isOver;

    private int Others => plan.Nodes - 1;

    public async Task StartAsync()
    {
        await system.StartAsync(plan.Nodes, _deliveries);
        await ConnectAsync();
        int calm = Math.Max(CalmMessages / plan.Publishers, CalmMessagesOfEach);
        for (int i = 0; i < calm * plan.Publishers; i++)
        {
            await PublishSingleAsync(publisher: i / calm);
        }
    }

    public async Task<long> RunAsync(TimeSpan time)
    {
        (_published, _isOver) = (0, false);
        long before = _deliveries.Count;
        Task[] publishers =
        [
            .. Enumerable.Range(0, plan.Publishers).Select(i => Task.Run(() => PublishAsync(i, before))),
        ];
        await Task.Delay(time);
        _isOver = true;
        await Task.WhenAll(publishers);
        await WaitForAllAsync(before);
        return _published * Others;
    }

    public async Task<double> TimeSingleAsync()
    {
        await Task.Delay(2);
        return await PublishSingleAsync(publisher: 0);
    }

    public ValueTask DisposeAsync() => system.DisposeAsync();

    /// <summary>Waits until all messages have arrived, as long as some do.</summary>
    private async Task WaitForAllAsync(long before)
    {
        long expected = _published * Others;
        for (long latest = -1; _deliveries.Count - before is long count && count < expected; latest = count)
        {
            if (count == latest)
            {
                throw new TimeoutException($"{count:N0} of {expected:N0} messages were delivered.");
            }

            await _deliveries.WaitUntilAsync(before + expected).WaitAsync(s_patience)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Publishes from each node until a message has reached all others: some systems drop what is sent
    /// before they are connected.</summary>
    private async Task ConnectAsync()
    {
        long started = Stopwatch.GetTimestamp();
        int expected = plan.Publishers * Others;
        while (true)
        {
            await Task.Delay(100);
            long before = _deliveries.Count;
            for (int i = 0; i < plan.Publishers; i++)
            {
                await system.PublishAsync(i, _message);
            }

            long count = -1;
            while (_deliveries.Count - before > count && count < expected)
            {
                count = _deliveries.Count - before;
                await Task.Delay(400);
            }

            count = _deliveries.Count - before;
            if (count == expected)
            {
                return;
            }

            if (Stopwatch.GetElapsedTime(started) > s_patience)
            {
                throw new TimeoutException($"{count:N0} of the first {expected:N0} messages were delivered.");
            }
        }
    }

    /// <summary>Publishes until the turn is over. It waits for deliveries, not for a timer, whose ticks would limit
    /// the fastest systems.</summary>
    private async Task PublishAsync(int publisher, long before)
    {
        long most = (long)_underway * plan.Publishers * Others;
        for (long own = 1; !_isOver; own++)
        {
            long expected = before + (Volatile.Read(ref _published) * Others);
            if (expected - _deliveries.Count >= most)
            {
                await _deliveries.WaitUntilAsync(expected - (most / 2)).WaitAsync(s_patience)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            else if (plan.Publishers > 1 && own % _underway == 0)
            {
                // Otherwise as many would publish as there are threads.
                await Task.Yield();
            }
            else
            {
                Interlocked.Increment(ref _published);
                await system.PublishAsync(publisher, _message);
            }
        }
    }

    /// <summary>Publishes one message and waits until all others have it.</summary>
    /// <returns>The time in milliseconds.</returns>
    private async Task<double> PublishSingleAsync(int publisher)
    {
        Task last = _deliveries.WaitUntilAsync(_deliveries.Count + Others);
        long started = Stopwatch.GetTimestamp();
        await system.PublishAsync(publisher, _message);
        await last.WaitAsync(s_patience);
        return Stopwatch.GetElapsedTime(started).TotalMilliseconds;
    }
}
