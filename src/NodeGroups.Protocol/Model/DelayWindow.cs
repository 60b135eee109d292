namespace NodeGroups.Protocol;

/// <summary>The bytes that may be under way. They double in a round trip while answers are prompt, and halve while
/// those have waited in queues.</summary>
internal sealed class DelayWindow(int smallest, int first, int largest)
{
    /// <summary>The window can double again before a late answer shows, and probes wait in the same queues.</summary>
    private static readonly TimeSpan s_queueTime = TimeSpan.FromMilliseconds(100);

    public int Bytes { get; private set; } = first;

    /// <summary>Gets the delay without queues: the shortest one so far; null before the first answer.</summary>
    public TimeSpan? RoundTrip { get; private set; }

    /// <summary>Records how long some bytes have been under way.</summary>
    public void OnAnswer(int bytes, TimeSpan delay)
    {
        RoundTrip = TimeSpan.Min(delay, RoundTrip ?? delay);
        Bytes = Math.Clamp(delay <= RoundTrip + s_queueTime ? Bytes + bytes : Bytes - (bytes / 2), smallest, largest);
    }

    /// <summary>Returns to the smallest window.</summary>
    public void Shrink() => Bytes = smallest;
}
