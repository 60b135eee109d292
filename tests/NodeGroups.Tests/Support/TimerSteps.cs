using NodeGroups.Owners;

namespace NodeGroups.Tests;

/// <summary>Advances virtual time as soon as a node waits for it.</summary>
internal static class TimerSteps
{
    /// <summary>Waits for the next timer that is due after this time.</summary>
    public static Task WhenTimerAsync(this WaitingTimes time, TimeSpan due) =>
        time.Waits.ReadAllAsync().FirstAsync(wait => wait == due).AsTask().OrTimeoutAsync();

    /// <summary>Skips the timers that were created so far.</summary>
    public static void SkipTimers(this WaitingTimes time)
    {
        while (time.Waits.TryRead(out _))
        {
            // Only later ones are of interest.
        }
    }

    /// <summary>Lets a lone node start the work on the keys that it has claimed.</summary>
    public static async Task TakeOverKeysAsync(this WaitingTimes time)
    {
        // A claim is first checked after this time.
        await time.WhenTimerAsync(TimeSpan.FromMilliseconds(100));
        time.Advance(OwnerTimes.Settling);
    }
}
