namespace NodeGroups.Protocol;

/// <summary>The bytes that may be under way. They double in a round trip while answers are prompt, and halve while
/// those have waited in queues.</summary>
internal sealed class DelayWindow(int smallest, int first, int largest)
{
    /// <summary>So many late answers in a row at the smallest window show that the way itself has become
    /// longer.</summary>
    private const int LateAnswersLimit = 8;

    /// <summary>A longer delay comes from a slow link, and not from a distance.</summary>
    private static readonly TimeSpan s_longestRoundTrip = TimeSpan.FromMilliseconds(400);

    /// <summary>The window can double again before a late answer shows, and probes wait in the same queues.</summary>
    private static readonly TimeSpan s_queueTime = TimeSpan.FromMilliseconds(100);

    private int _lateAnswers;

    public int Bytes { get; private set; } = first;

    /// <summary>Gets the delay without queues: the shortest one on the present way; null before the first answer.</summary>
    public TimeSpan? RoundTrip { get; private set; }

    /// <summary>Records how long some bytes have been under way, and how much of that may have passed outside the link.</summary>
    public void OnAnswer(int bytes, TimeSpan delay, TimeSpan excused = default)
    {
        RoundTrip = TimeSpan.Min(delay, RoundTrip ?? delay);
        bool isLate = delay > RoundTrip + s_queueTime + excused;
        _lateAnswers = isLate && Bytes == smallest && delay <= s_longestRoundTrip ? _lateAnswers + 1 : 0;
        if (_lateAnswers >= LateAnswersLimit)
        {
            RoundTrip = delay;
        }

        Bytes = Math.Clamp(isLate ? Bytes - (bytes / 2) : Bytes + bytes, smallest, largest);
    }

    /// <summary>Returns to the smallest window.</summary>
    public void Shrink() => Bytes = smallest;
}
