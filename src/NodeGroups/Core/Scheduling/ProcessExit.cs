namespace NodeGroups.Runtime;

/// <summary>Runs work when the process exits in order. Thread-safe.</summary>
internal sealed class ProcessExit : IDisposable
{
    /// <summary>The exit waits no longer, whatever the work does.</summary>
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(10);

    private static readonly Lock s_lock = new();
    private static readonly List<ProcessExit> s_registered = [];

    private readonly Func<Task> _work;

    public ProcessExit(Func<Task> work)
    {
        _work = work;
        lock (s_lock)
        {
            s_registered.Add(this);
            if (s_registered.Count == 1)
            {
                AppDomain.CurrentDomain.ProcessExit += RunAll;
            }
        }
    }

    public void Dispose()
    {
        lock (s_lock)
        {
            // A handler that stayed would keep the assembly from being unloaded.
            if (s_registered.Remove(this) && s_registered.Count == 0)
            {
                AppDomain.CurrentDomain.ProcessExit -= RunAll;
            }
        }
    }

    /// <summary>Runs all at once, because a process of tests can have many.</summary>
    private static void RunAll(object? sender, EventArgs arguments)
    {
        ProcessExit[] registered;
        lock (s_lock)
        {
            registered = [.. s_registered];
        }

        Task.WaitAny([Task.WhenAll(registered.Select(static one => Background.Run(one._work)))], s_limit);
    }
}
