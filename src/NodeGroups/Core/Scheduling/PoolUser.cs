namespace NodeGroups.Runtime;

/// <summary>A component that runs user code on the thread pool, and reports to <see cref="PoolWatch"/> whether that
/// code blocks threads.</summary>
internal abstract class PoolUser
{
    private bool _isWatched;

    /// <summary>Gets the number of running handlers.</summary>
    public abstract int Running { get; }

    /// <summary>Gets a value indicating whether a handler holds a thread: it has neither ended nor started to wait.</summary>
    public abstract bool HoldsThreads { get; }

    /// <summary>Gets whether <see cref="PoolWatch"/> must keep watching this component.</summary>
    public virtual bool IsBusy => Running > 0;

    /// <summary>Gets a flag that only <see cref="PoolWatch"/> uses. Storing it here saves a look-up for each
    /// handler.</summary>
    internal ref bool IsWatched => ref _isWatched;

    /// <summary>Returns the number of threads that handlers have held since the last call, and logs the handler that
    /// held most.</summary>
    public abstract int CountHeldThreads();
}
