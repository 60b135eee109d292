using Microsoft.Extensions.Time.Testing;
using NodeGroups.Owners;

namespace NodeGroups.Tests;

/// <summary>Advances virtual time as soon as a node waits for it.</summary>
internal static class TimerSteps
{
    /// <summary>Waits for the next timer that is due after this time.</summary>
    public static Task WhenTimerAsync(this WaitingTimes time, TimeSpan due) =>
        time.Waits.ReadAllAsync().FirstAsync(wait => wait == due).AsTask().OrTimeoutAsync();

    /// <summary>Advances, and waits until each timer that is due has fired.</summary>
    /// <remarks><see cref="FakeTimeProvider.Advance"/> alone returns at once while another thread is setting a timer, as a
    /// node's loops do, and leaves the firing to that thread. Timers fire one by one in the order of their times.</remarks>
    public static async Task AdvanceAndFireAsync(this FakeTimeProvider time, TimeSpan by)
    {
        time.Advance(by);
        TaskCompletionSource fired = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using ITimer last = time.CreateTimer(_ => fired.SetResult(), null, TimeSpan.Zero, Timeout.InfiniteTimeSpan);
        await fired.Task.OrTimeoutAsync();
    }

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
        time.Advance(OwnerTimes.SettlingDelay);
    }
}
