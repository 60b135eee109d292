namespace NodeGroups.Testing;

/// <summary>
/// Simulates the bandwidth of a test host's upload, or of one direction between two zones. Connections share the
/// bandwidth round-robin, so that a busy one does not block the others. The network's lock guards it.
/// </summary>
internal sealed class Uplink(TestNetwork network)
{
    /// <summary>The bytes that a connection sends before the next one may.</summary>
    private const int BurstBytes = 8 * 1024;

    private readonly Queue<UplinkQueue> _waiting = new();
    private ITimer? _timer;
    private int _burst;
    private TimeSpan _burstEnd;

    /// <summary>Gets or sets the bytes a second; null for no limit.</summary>
    public long? Limit
    {
        get;
        set
        {
            // At a very low limit, one burst can last a minute, so rescale its remaining time to the new limit.
            if (_waiting.Count > 0 && field is { } earlier && _burstEnd > network.Now)
            {
                _burstEnd = network.Now + ((_burstEnd - network.Now) * (earlier / (double?)value ?? 0));
                Wait();
            }

            field = value;
        }
    }

    public long BytesSent { get; set; }

    /// <summary>Adds a connection to the round-robin until it has no unsent bytes.</summary>
    public void Add(UplinkQueue queue)
    {
        if (_waiting.Contains(queue))
        {
            return;
        }

        _waiting.Enqueue(queue);
        if (_waiting.Count == 1)
        {
            _burstEnd = network.Now;
            StartBurst();
            Wait();
        }
    }

    private void StartBurst()
    {
        _burst = Math.Min(BurstBytes, _waiting.Peek().UnsentBytes);
        if (Limit is { } limit)
        {
            _burstEnd += TimeSpan.FromTicks(_burst * TimeSpan.TicksPerSecond / limit);
        }
    }

    private void Wait()
    {
        _timer ??= network.CreateTimer(EndBursts);
        _timer.Change(TimeSpan.FromTicks(Math.Max(0, (_burstEnd - network.Now).Ticks)), Timeout.InfiniteTimeSpan);
    }

    /// <summary>Ends all bursts that are due. A real timer is too coarse to end one at a time.</summary>
    private void EndBursts()
    {
        while (_burstEnd <= network.Now)
        {
            // The connection stays in the queue meanwhile, since it may send more.
            _waiting.Peek().OnUploaded(_burst);
            UplinkQueue queue = _waiting.Dequeue();
            if (queue.UnsentBytes > 0)
            {
                _waiting.Enqueue(queue);
            }

            if (_waiting.Count == 0)
            {
                return;
            }

            StartBurst();
        }

        Wait();
    }
}
