namespace NodeGroups.Transport;

/// <summary>Waits until a closing transport has sent its last frames, as long as other nodes take some.</summary>
internal static class FlushWait
{
    /// <summary>The time without progress after which the other nodes count as silent.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(1);

    /// <summary>The most that a node has for its whole end, without child nodes.</summary>
    private static readonly TimeSpan s_longest = TimeSpan.FromSeconds(6);

    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(100);

    /// <summary>Waits for the end of the work, or of progress.</summary>
    /// <param name="done">Completes when everything is sent.</param>
    /// <param name="progress">Returns a number that changes while frames leave.</param>
    /// <param name="time">The clock.</param>
    public static async Task RunAsync(Task done, Func<long> progress, TimeProvider time)
    {
        long started = time.GetTimestamp();
        long latest = started;
        long seen = progress();
        while (!done.IsCompleted && time.GetElapsedTime(latest) < s_patience
            && time.GetElapsedTime(started) < s_longest)
        {
            await done.WaitAsync(s_interval, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (progress() is long now && now != seen)
            {
                (seen, latest) = (now, time.GetTimestamp());
            }
        }
    }
}
