namespace NodeGroups.Transport;

/// <summary>Lets a thread that has just read from a socket run the resulting work itself, while another thread
/// continues reading.</summary>
/// <remarks>This is faster because the received data is still in that processor's cache.</remarks>
internal static class ThreadLease
{
    [ThreadStatic]
    private static bool t_isOpen;

    [ThreadStatic]
    private static IThreadPoolWorkItem? t_work;

    /// <summary>Lets this thread accept one work item. Call <see cref="Close"/> before the thread waits or returns.
    /// Only pool threads accept work, because other threads may be needed elsewhere.</summary>
    public static void Open() => t_isOpen = Thread.CurrentThread.IsThreadPoolThread;

    /// <summary>Runs an item soon, on this thread if it accepts work, else on the thread pool.</summary>
    public static void Run(IThreadPoolWorkItem work)
    {
        if (t_isOpen)
        {
            t_isOpen = false;
            t_work = work;
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal: false);
        }
    }

    /// <summary>Ends the lease.</summary>
    /// <returns>The accepted item, which the caller must run now, or null.</returns>
    public static IThreadPoolWorkItem? Close()
    {
        t_isOpen = false;
        IThreadPoolWorkItem? work = t_work;
        t_work = null;
        return work;
    }
}
