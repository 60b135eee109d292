namespace NodeGroups.Runtime;

/// <summary>Starts work that outlives its caller. It runs on the thread pool, outside the caller's execution context,
/// so that it belongs to none of the application's traces or logging scopes.</summary>
internal static class Background
{
    public static Task Run(Func<Task> work) => Run<Nothing>(async () =>
    {
        await work().ConfigureAwait(false);
        return default;
    });

    /// <summary>Starts a loop that nobody awaits; see <see cref="LoopGuard.RunAsync"/>. Never throws.</summary>
    public static void Start(this LoopGuard guard, string what, Func<Task> loop, CancellationToken stop)
    {
        try
        {
            // In a method of its own, as a lambda here would allocate before the try.
            StartOrThrow(guard, what, loop, stop);
        }
        catch (Exception exception)
        {
            guard.OnStartFailed(what, exception);
        }
    }

    /// <summary>Starts work that runs once and that nobody awaits. Its exception is logged.</summary>
    public static void StartOnce(this LoopGuard guard, string what, Func<Task> work) =>
        _ = guard.ObserveAsync(what, Run(work));

    /// <summary>Cancels a token source that may already be disposed. Its callbacks run on the thread pool, so that
    /// application code cannot block the caller or throw into it.</summary>
    public static void Cancel(CancellationTokenSource source)
    {
        // A disposed source returns a faulted task, which would raise TaskScheduler.UnobservedTaskException.
        _ = source.CancelAsync().Exception;
    }

    /// <summary>Cancels a source whose token the application has, and reports the exceptions of its callbacks, which
    /// run on the thread pool.</summary>
    public static async Task CancelAsync(CancellationTokenSource source, Action<Exception> callbackFailed)
    {
        try
        {
            await source.CancelAsync().ConfigureAwait(false);
        }
        catch (AggregateException exception)
        {
            callbackFailed(exception);
        }
    }

    public static Task<T> Run<T>(Func<Task<T>> work)
    {
        if (ExecutionContext.IsFlowSuppressed())
        {
            return Task.Run(work);
        }

        using (ExecutionContext.SuppressFlow())
        {
            return Task.Run(work);
        }
    }

    private static void StartOrThrow(LoopGuard guard, string what, Func<Task> loop, CancellationToken stop) =>
        _ = Run(() => guard.RunAsync(what, loop, stop));
}
