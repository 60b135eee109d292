namespace NodeGroups.Runtime;

/// <summary>A reference to one run of a handler, by which it can be cancelled. Unlike the pooled
/// <see cref="Invocation"/>, it stays safe to use after the run ends.</summary>
internal readonly record struct HandlerRun(CallContext Context, HandlerScope Scope)
{
    /// <summary>Cancels the handler's token, or keeps the handler from starting.</summary>
    /// <remarks>The token's callbacks are user code, so they run on the thread pool.</remarks>
    public void Cancel(InvocationLog log)
    {
        Scope.IsRefused = true;
        ThreadPool.UnsafeQueueUserWorkItem(
            static cancelled => cancelled.Run.CancelToken(cancelled.Log), (Run: this, Log: log), preferLocal: false);
    }

    private void CancelToken(InvocationLog log)
    {
        try
        {
            Scope.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The handler ended in the meantime.
        }
        catch (AggregateException exception)
        {
            log.Failed(Context, exception);
        }
    }
}
