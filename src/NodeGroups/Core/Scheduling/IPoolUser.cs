namespace NodeGroups.Runtime;

/// <summary>Runs handlers on the thread pool, watched by <see cref="PoolWatch"/>.</summary>
internal interface IPoolUser
{
    /// <summary>The number of running handlers.</summary>
    int Running { get; }

    /// <summary>Whether a handler holds a thread: it has neither ended nor started to wait.</summary>
    bool HoldsThreads { get; }

    /// <summary>Returns whether the watch may forget this user, as no handler runs. The next handler adds it
    /// again.</summary>
    bool EndsWatch();

    /// <summary>Returns the number of threads that handlers have held since the last call, and logs the handler that
    /// held most.</summary>
    int CountHeldThreads();
}
