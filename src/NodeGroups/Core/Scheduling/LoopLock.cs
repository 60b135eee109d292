namespace NodeGroups.Runtime;

/// <summary>A lock that the node's loop takes to hand something to its readers.</summary>
/// <remarks>
/// A thread that posts to an idle loop becomes the loop. So no thread may post while it holds such a lock: the loop
/// would wait for another one, whose holder may wait for this. <see cref="Mailbox{T}"/> checks it. Decide under the
/// lock, post after it. It is a structure so that the compiler refuses <c>lock</c>, which would take another lock than
/// <see cref="EnterScope"/>.
/// </remarks>
internal readonly struct LoopLock
{
    [ThreadStatic]
    private static int t_held;

    private readonly Lock _lock;

    public LoopLock() => _lock = new Lock();

    /// <summary>Whether this thread holds any such lock.</summary>
    public static bool IsHeldHere => t_held > 0;

    /// <summary>The stack trace of a post under such a lock, for tests; null if there was none.</summary>
    public static string? Violation { get; set; }

    /// <summary>Returns when a posted item is read: as requested, unless the poster holds such a lock.</summary>
    public static ReadTime Allow(ReadTime requested)
    {
        if (!IsHeldHere)
        {
            return requested;
        }

        Violation ??= Environment.StackTrace;
        return requested == ReadTime.Now ? ReadTime.Soon : requested;
    }

    public Scope EnterScope()
    {
        _lock.Enter();
        t_held++;
        return new Scope(_lock);
    }

    /// <summary>Holds the lock until it is disposed.</summary>
    public readonly ref struct Scope(Lock entered)
    {
        public void Dispose()
        {
            t_held--;
            entered.Exit();
        }
    }
}
