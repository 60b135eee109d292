using System.Diagnostics.CodeAnalysis;

namespace NodeGroups.Runtime;

/// <summary>The base class for passing changes, such as new views or transfer progress, from the node's loop to one
/// asynchronous reader. Thread-safe.</summary>
internal abstract class Watcher<T>
    where T : class
{
    private TaskCompletionSource? _signal;
    private bool _ended;

    protected LoopLock Lock { get; } = new();

    /// <summary>Ends the changes, as the node has stopped.</summary>
    public void End()
    {
        using (Lock.EnterScope())
        {
            _ended = true;
            Signal();
        }
    }

    /// <summary>Waits for the next change.</summary>
    /// <returns>The change, or null if the node has stopped.</returns>
    public async ValueTask<T?> NextAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Task signal;
            using (Lock.EnterScope())
            {
                if (TryTake(out T? change))
                {
                    return change;
                }

                if (_ended)
                {
                    return null;
                }

                _signal ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                signal = _signal.Task;
            }

            await signal.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Takes the next change, if there is one. The caller holds the lock.</summary>
    protected abstract bool TryTake([NotNullWhen(true)] out T? change);

    /// <summary>Wakes the reader. The caller holds the lock.</summary>
    protected void Signal()
    {
        _signal?.TrySetResult();
        _signal = null;
    }
}
