namespace NodeGroups.Runtime;

/// <summary>A lock for state that the node's loop shares with other threads. A thread must not post to the loop while
/// it holds such a lock.</summary>
/// <remarks>A thread that posts to an idle loop runs the loop itself. If the thread held one of these locks, the loop
/// could deadlock on a second lock whose holder waits for the first. So decide under the lock, and post after releasing
/// it. <see cref="Mailbox{T}"/> checks this rule. The type is a struct so that the compiler rejects the <c>lock</c>
/// statement, which would take a different lock than <see cref="EnterScope"/>.</remarks>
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

    /// <summary>Returns the requested time, unless this thread holds such a lock. In that case, it records the
    /// violation and prevents this thread from running the loop.</summary>
    public static ReadScheduling Allow(ReadScheduling requested)
    {
        if (!IsHeldHere)
        {
            return requested;
        }

        Violation ??= Environment.StackTrace;
        return requested == ReadScheduling.Now ? ReadScheduling.Soon : requested;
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
