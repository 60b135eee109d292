namespace NodeGroups.Runtime;

/// <summary>Tracks the jobs that a node runs for the keys it owns, at most one job per group, so that shutdown can stop
/// them before the node leaves. Thread-safe.</summary>
internal sealed class OwnedWorkTable
{
    private readonly Lock _lock = new();
    private IOwnedWork[] _running = [];
    private bool _isClosed;

    /// <summary>Registers a job until the result is disposed.</summary>
    /// <exception cref="InvalidOperationException">The group already has a job.</exception>
    /// <exception cref="ObjectDisposedException">The node is stopping.</exception>
    public IDisposable Add(IOwnedWork work)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isClosed, typeof(INode));
            if (Array.Exists(_running, other => other.Group == work.Group))
            {
                throw new InvalidOperationException(
                    $"This node already runs a job in the group '{work.Group}'. Pass a different name or group to each "
                    + "call of RunOnOneAsync or RunOwnedAsync.");
            }

            _running = [.. _running, work];
            return new Registration(this, work);
        }
    }

    /// <summary>Returns the number of keys whose job is running, in all groups.</summary>
    public long CountRunningKeys() => Volatile.Read(ref _running).Sum(static work => work.CountRunningKeys());

    /// <summary>Returns the groups whose job keeps failing, ordered by name.</summary>
    public GroupName[] FindFailing() =>
        [.. from work in Volatile.Read(ref _running) where work.KeepsFailing orderby work.Group select work.Group];

    /// <summary>Refuses further jobs, and returns the registered jobs.</summary>
    public IOwnedWork[] Close()
    {
        lock (_lock)
        {
            _isClosed = true;
            return _running;
        }
    }

    private sealed class Registration(OwnedWorkTable table, IOwnedWork work) : IDisposable
    {
        public void Dispose()
        {
            lock (table._lock)
            {
                table._running = Array.FindAll(table._running, other => other != work);
            }
        }
    }
}
