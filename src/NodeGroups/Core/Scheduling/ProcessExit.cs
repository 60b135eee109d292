namespace NodeGroups.Runtime;

/// <summary>Registers work to run when the process exits normally. Disposing cancels the registration.
/// Thread-safe.</summary>
internal sealed class ProcessExit : IDisposable
{
    /// <summary>The longest time for which the work may delay the exit.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(10);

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

    /// <summary>Runs all registered work concurrently, because a test process can have many registrations.</summary>
    private static void RunAll(object? sender, EventArgs arguments)
    {
        ProcessExit[] registered;
        lock (s_lock)
        {
            registered = [.. s_registered];
        }

        Task.WaitAny([Task.WhenAll(registered.Select(static one => Background.Run(one._work)))], s_timeout);
    }
}
