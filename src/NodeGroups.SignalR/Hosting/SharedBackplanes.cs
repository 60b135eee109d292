namespace NodeGroups.SignalR;

/// <summary>The backplanes of all containers that are built from one collection of services. Those of one host share a
/// node, which can have only one channel for each hub. Thread-safe.</summary>
internal sealed class SharedBackplanes
{
    private readonly Lock _lock = new();
    private readonly List<Entry> _entries = [];

    public Backplane Acquire(BackplaneSetup setup, string hub, HubProtocols protocols)
    {
        lock (_lock)
        {
            _entries.RemoveAll(static one => one.Closed is { IsCompleted: true });
            Entry? entry = _entries.FindLast(one => one.Hub == hub && one.Node.Equals(setup.Node));
            if (entry is { Closed: null })
            {
                // A later container has all registrations of an earlier one, and perhaps a further protocol.
                entry.Backplane.Protocols.ReplaceBy(protocols);
            }
            else
            {
                entry = new Entry(setup.Node, hub, new Backplane(setup, hub, protocols, entry?.Closed ?? Task.CompletedTask));
                _entries.Add(entry);
            }

            entry.Containers++;
            return entry.Backplane;
        }
    }

    /// <summary>Closes a backplane with its last container.</summary>
    public Task ReleaseAsync(Backplane backplane)
    {
        lock (_lock)
        {
            Entry entry = _entries.Find(one => one.Backplane == backplane)!;
            entry.Containers--;
            if (entry.Containers == 0)
            {
                entry.Closed = backplane.DisposeAsync().AsTask();
            }

            return entry.Closed ?? Task.CompletedTask;
        }
    }

    private sealed record Entry(INode Node, string Hub, Backplane Backplane)
    {
        public int Containers { get; set; }

        public Task? Closed { get; set; }
    }
}
