namespace NodeGroups.Runtime;

/// <summary>Runs handlers on the thread pool, watched by <see cref="PoolWatch"/>.</summary>
internal abstract class PoolUser
{
    private bool _isWatched;

    /// <summary>Gets the number of running handlers.</summary>
    public abstract int Running { get; }

    /// <summary>Gets a value indicating whether a handler holds a thread: it has neither ended nor started to wait.</summary>
    public abstract bool HoldsThreads { get; }

    /// <summary>Gets a value indicating whether the watch must keep this user.</summary>
    public virtual bool IsBusy => Running > 0;

    /// <summary>Gets the flag that only <see cref="PoolWatch"/> uses. It stands here so that a handler needs no look-up.</summary>
    internal ref bool IsWatched => ref _isWatched;

    /// <summary>Returns the number of threads that handlers have held since the last call, and logs the handler that
    /// held most.</summary>
    public abstract int CountHeldThreads();
}
