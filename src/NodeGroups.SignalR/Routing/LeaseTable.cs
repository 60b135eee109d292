namespace NodeGroups.SignalR;

/// <summary>
/// Stores expiring entries by SignalR address (group, user or connection) and server. The backplane keeps its
/// <em>mutes</em> in it. A mute asks a server to briefly stop sending messages for an address. Thread-safe.
/// </summary>
/// <typeparam name="T">The entries.</typeparam>
/// <param name="time">The clock.</param>
/// <param name="endOf">Returns the value of <see cref="Now"/> at which an entry expires.</param>
internal sealed class LeaseTable<T>(TimeProvider time, Func<T, long> endOf)
    where T : class
{
    private const int Limit = 100_000;

    private static readonly TimeSpan s_sweepInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly long _created = time.GetTimestamp();

    /// <summary>The entries of each key. An array is replaced, never changed, so readers need no lock.</summary>
    private readonly Dictionary<RouteKey, (NodeId Server, T Entry)[]> _byKey = [];
    private int _count;
    private ITimer? _sweeper;

    /// <summary>Gets the milliseconds since this table was created.</summary>
    public long Now => (long)time.GetElapsedTime(_created).TotalMilliseconds;

    /// <summary>Returns the entries of a key, including expired entries that have not been removed yet.</summary>
    public (NodeId Server, T Entry)[] Find(RouteKey key)
    {
        lock (_lock)
        {
            return _count > 0 && _byKey.TryGetValue(key, out (NodeId, T)[]? entries) ? entries : [];
        }
    }

    /// <summary>Adds or replaces an entry.</summary>
    /// <returns>False if the table is full.</returns>
    public bool TrySet(RouteKey key, NodeId server, T entry)
    {
        lock (_lock)
        {
            if (_count >= Limit)
            {
                return false;
            }

            Replace(key, [.. Find(key).Where(other => other.Server != server), (server, entry)]);
            _sweeper ??= time.CreateTimer(Sweep, null, s_sweepInterval, s_sweepInterval);
            return true;
        }
    }

    public void Remove(RouteKey key, NodeId server)
    {
        lock (_lock)
        {
            Replace(key, Array.FindAll(Find(key), other => other.Server != server));
        }
    }

    private void Replace(RouteKey key, (NodeId, T)[] entries)
    {
        _count += entries.Length - Find(key).Length;
        if (entries.Length > 0)
        {
            _byKey[key] = entries;
        }
        else
        {
            _byKey.Remove(key);
        }
    }

    private void Sweep(object? state)
    {
        lock (_lock)
        {
            long now = Now;
            Predicate<(NodeId Server, T Entry)> lasts = one => endOf(one.Entry) > now;

            // A dictionary allows removals and new values for its keys while it is enumerated.
            foreach ((RouteKey key, (NodeId, T)[] entries) in _byKey)
            {
                if (!Array.TrueForAll(entries, lasts))
                {
                    Replace(key, Array.FindAll(entries, lasts));
                }
            }

            _byKey.Shrink();
            if (_count == 0)
            {
                _sweeper?.Dispose();
                _sweeper = null;
            }
        }
    }
}
