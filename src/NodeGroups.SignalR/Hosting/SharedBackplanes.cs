namespace NodeGroups.SignalR;

/// <summary>
/// Shares one reference-counted backplane per node and SignalR hub among the service providers that are built from one
/// service collection. A node can have only one channel for each hub. Thread-safe.
/// </summary>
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
                // A later service provider has all registrations of an earlier one, and perhaps a further protocol.
                entry.Backplane.Protocols.ReplaceBy(protocols);
            }
            else
            {
                entry = new Entry(setup.Node, hub, new Backplane(setup, hub, protocols, entry?.Closed ?? Task.CompletedTask));
                _entries.Add(entry);
            }

            entry.ReferenceCount++;
            return entry.Backplane;
        }
    }

    /// <summary>Closes a backplane when its last service provider releases it.</summary>
    public Task ReleaseAsync(Backplane backplane)
    {
        lock (_lock)
        {
            Entry entry = _entries.Find(one => one.Backplane == backplane)!;
            entry.ReferenceCount--;
            if (entry.ReferenceCount == 0)
            {
                entry.Closed = backplane.DisposeAsync().AsTask();
            }

            return entry.Closed ?? Task.CompletedTask;
        }
    }

    private sealed record Entry(INode Node, string Hub, Backplane Backplane)
    {
        public int ReferenceCount { get; set; }

        public Task? Closed { get; set; }
    }
}
