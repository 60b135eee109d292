namespace NodeGroups.SignalR;

/// <summary>
/// Indexes this server's SignalR connections by connection ID, user and group (<see cref="RouteKey"/>). Other servers
/// do not know the groups of these connections. Thread-safe.
/// </summary>
internal sealed class ConnectionTable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<RouteKey, Audience> _audiences = [];
    private readonly Dictionary<LocalConnection, HashSet<RouteKey>> _keys = [];

    /// <summary>Returns the connections of a key. Later changes do not affect the array.</summary>
    public LocalConnection[] Find(RouteKey key)
    {
        lock (_lock)
        {
            return _audiences.TryGetValue(key, out Audience? audience) ? audience.ToArray() : [];
        }
    }

    public LocalConnection? FindById(string connectionId) => Find(RouteKey.Connection(connectionId)).FirstOrDefault();

    /// <summary>Splits connection keys into the connections found on this server and the remaining keys.</summary>
    public (LocalConnection[] Found, RouteKey[] Others) Resolve(RouteKey[] keys)
    {
        if (keys is [var only])
        {
            return Find(only) is { Length: > 0 } one ? (one, []) : ([], keys);
        }

        List<LocalConnection> found = [];
        List<RouteKey> others = [];
        foreach (RouteKey key in keys)
        {
            if (Find(key) is [var connection, ..])
            {
                found.Add(connection);
            }
            else
            {
                others.Add(key);
            }
        }

        return ([.. found], [.. others]);
    }

    public void Add(LocalConnection connection, params ReadOnlySpan<RouteKey> keys)
    {
        lock (_lock)
        {
            _keys[connection] = [];
            foreach (RouteKey key in keys)
            {
                Join(connection, key);
            }
        }
    }

    /// <summary>Adds a key to a connection, unless the connection has ended.</summary>
    public void Join(LocalConnection connection, RouteKey key)
    {
        lock (_lock)
        {
            if (_keys.GetValueOrDefault(connection)?.Add(key) != true)
            {
                return;
            }

            if (!_audiences.TryGetValue(key, out Audience? audience))
            {
                _audiences[key] = audience = new Audience();
            }

            audience.Add(connection);
        }
    }

    public void Leave(LocalConnection connection, RouteKey key)
    {
        lock (_lock)
        {
            if (_keys.TryGetValue(connection, out HashSet<RouteKey>? keys) && keys.Remove(key))
            {
                keys.Shrink();
                RemoveFromAudience(connection, key);
            }
        }
    }

    public void Remove(LocalConnection connection)
    {
        lock (_lock)
        {
            if (_keys.Remove(connection, out HashSet<RouteKey>? keys))
            {
                _keys.Shrink();
                foreach (RouteKey key in keys)
                {
                    RemoveFromAudience(connection, key);
                }
            }
        }
    }

    private void RemoveFromAudience(LocalConnection connection, RouteKey key)
    {
        if (_audiences[key].Remove(connection) == 0)
        {
            _audiences.Remove(key);
            _audiences.Shrink();
        }
    }

    /// <summary>
    /// The connections of one route key. Sends share one array, which is rebuilt only after a change.
    /// </summary>
    private sealed class Audience
    {
        private readonly HashSet<LocalConnection> _connections = [];
        private LocalConnection[]? _array;

        public LocalConnection[] ToArray() => _array ??= [.. _connections];

        public void Add(LocalConnection connection)
        {
            _connections.Add(connection);
            _array = null;
        }

        /// <returns>The number of remaining connections.</returns>
        public int Remove(LocalConnection connection)
        {
            _connections.Remove(connection);
            _connections.Shrink();
            _array = null;
            return _connections.Count;
        }
    }
}
