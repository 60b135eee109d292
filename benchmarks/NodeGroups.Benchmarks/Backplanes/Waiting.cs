using System.Diagnostics;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>Waits on the main thread, from which the commands direct their runs. That leaves the thread pool to what
/// is measured, and a sleep is more exact than a timer.</summary>
internal static class Waiting
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    /// <exception cref="TimeoutException">The task takes too long.</exception>
    public static void Finish(this Task task, CancellationToken cancellationToken) =>
        task.WaitAsync(s_patience, cancellationToken).GetAwaiter().GetResult();

    /// <inheritdoc cref="Finish(Task, CancellationToken)"/>
    public static T Finish<T>(this Task<T> task, CancellationToken cancellationToken) =>
        task.WaitAsync(s_patience, cancellationToken).GetAwaiter().GetResult();

    public static void For(TimeSpan time, CancellationToken cancellationToken)
    {
        cancellationToken.WaitHandle.WaitOne(time);
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Waits until a count reaches its goal, or has long stood still.</summary>
    /// <returns>Whether it has reached the goal.</returns>
    public static bool TryReach(Func<long> count, long goal, CancellationToken cancellationToken)
    {
        (long last, long since) = (count(), Stopwatch.GetTimestamp());
        while (last < goal && Stopwatch.GetElapsedTime(since) < s_patience)
        {
            For(TimeSpan.FromMilliseconds(1), cancellationToken);
            if (count() is var now && now != last)
            {
                (last, since) = (now, Stopwatch.GetTimestamp());
            }
        }

        return last >= goal;
    }

    /// <summary>Waits until a number of messages have arrived.</summary>
    /// <exception cref="TimeoutException">Some are missing.</exception>
    public static void Reach(Func<long> count, long goal, CancellationToken cancellationToken)
    {
        if (!TryReach(count, goal, cancellationToken))
        {
            throw new TimeoutException($"Only {count()} of {goal} messages have arrived.");
        }
    }
}
