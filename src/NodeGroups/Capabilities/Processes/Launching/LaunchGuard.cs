using System.Collections.Concurrent;

namespace NodeGroups.Processes;

/// <summary>Kills a child if this process ends before the child watches its parent. The system does so with the signal
/// for a pipe whose other end was closed. Linux only, as other systems do not let a process choose that signal.
/// </summary>
internal sealed class LaunchGuard : IDisposable
{
    private static readonly ConcurrentDictionary<int, LaunchGuard> s_guards = new();

    private readonly int _child;
    private readonly SignalPipe _process;
    private readonly SignalPipe _group;
    private int _isReleased;

    private LaunchGuard(int child)
    {
        _child = child;
        _process = new SignalPipe(child);

        // Has an effect when the child has created its group, to which its own processes belong.
        _group = new SignalPipe(-child);
    }

    /// <summary>Guards a new child. Returns null if the system cannot do so.</summary>
    public static LaunchGuard? Start(int child)
    {
        if (!OperatingSystem.IsLinux())
        {
            return null;
        }

        LaunchGuard guard = new(child);
        s_guards[child] = guard;
        return guard;
    }

    /// <summary>Ends the guard of a child that watches its parent.</summary>
    public static void Release(int child)
    {
        if (s_guards.TryGetValue(child, out LaunchGuard? guard))
        {
            guard.Dispose();
        }
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isReleased, 1) == 0)
        {
            s_guards.TryRemove(new(_child, this));
            _process.Dispose();
            _group.Dispose();
        }
    }
}
