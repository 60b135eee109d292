namespace NodeGroups.Transport;

/// <summary>Lets a thread that reads input run the work that the input causes, while another thread reads on.</summary>
/// <remarks>What the thread has just read is in the caches of its processor.</remarks>
internal static class ThreadLease
{
    [ThreadStatic]
    private static bool t_isOpen;

    [ThreadStatic]
    private static IThreadPoolWorkItem? t_work;

    /// <summary>Lets this thread accept one item of work. <see cref="Close"/> must follow before it waits or returns.
    /// Only threads of the pool accept work: another one may be needed elsewhere.</summary>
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
