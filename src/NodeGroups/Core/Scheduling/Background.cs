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

    /// <summary>Cancels a source that may be disposed already. Its callbacks run on the thread pool, so that those of
    /// the application neither block nor end the caller.</summary>
    public static void Cancel(CancellationTokenSource source)
    {
        try
        {
            _ = source.CancelAsync();
        }
        catch (ObjectDisposedException)
        {
            // What it could cancel has ended.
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
}
