namespace NodeGroups.Trials;

/// <summary>What happened in the chaos, and the first call that had no outcome in time. Thread-safe.</summary>
internal sealed class ChaosCounts
{
    /// <summary>How much later than its time-out a call may end while both processors are busy.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    private long _calls;
    private long _messages;
    private string? _problem;

    public long Calls => Volatile.Read(ref _calls);

    public long Messages => Volatile.Read(ref _messages);

    public string? Problem => Volatile.Read(ref _problem);

    public void CountMessage() => Interlocked.Increment(ref _messages);

    /// <summary>Awaits a call, which must have an outcome, whatever it is.</summary>
    public async Task WatchAsync(Task call, TimeSpan timeout)
    {
        Interlocked.Increment(ref _calls);
        if (await Task.WhenAny(call, Task.Delay(timeout + s_patience)) != call)
        {
            Interlocked.CompareExchange(
                ref _problem, $"a call had no outcome {s_patience.TotalSeconds} s after its time-out.", null);
        }

        await call;
    }
}
