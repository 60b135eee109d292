using System.Collections.Concurrent;

namespace NodeGroups.Processes;

/// <summary>On Linux, kills a starting child node if this process exits before the child has begun to monitor its
/// parent.</summary>
/// <remarks>The kernel sends SIGKILL when a <see cref="SignalPipe"/> closes. Only Linux lets a process choose that
/// signal.</remarks>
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

        // Takes effect once the child has created its process group, which contains its descendants.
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
