namespace NodeGroups.Transport;

/// <summary>Waits at shutdown until a transport has sent its queued frames. The wait ends early if sending makes no
/// progress or takes too long.</summary>
internal static class FlushWait
{
    /// <summary>The time without progress after which the wait ends.</summary>
    private static readonly TimeSpan s_stallTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The longest wait. It equals the time that a node without children has for its whole shutdown.</summary>
    private static readonly TimeSpan s_totalTimeout = TimeSpan.FromSeconds(6);

    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(100);

    /// <summary>Waits until everything is sent, progress stops, or the time limit is reached.</summary>
    /// <param name="done">Completes when everything is sent.</param>
    /// <param name="progress">Returns a number that changes while frames are being sent.</param>
    /// <param name="time">The clock.</param>
    public static async Task RunAsync(Task done, Func<long> progress, TimeProvider time)
    {
        long started = time.GetTimestamp();
        long latest = started;
        long seen = progress();
        while (!done.IsCompleted && time.GetElapsedTime(latest) < s_stallTimeout
            && time.GetElapsedTime(started) < s_totalTimeout)
        {
            await done.WaitAsync(s_interval, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (progress() is long now && now != seen)
            {
                (seen, latest) = (now, time.GetTimestamp());
            }
        }
    }
}
