using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>Stores a node's remote callbacks by the secrets that identify them. It also remembers whether the last
/// <paramref name="limit"/> removed callbacks expired or were revoked, so that late callers get the reason.
/// Thread-safe.</summary>
internal sealed class CallbackTable(int limit)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, CallbackEntry> _entries = new(StringComparer.Ordinal);
    private readonly Dictionary<string, CallResult> _ended = new(StringComparer.Ordinal);
    private readonly Queue<string> _endedOrder = new();

    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _entries.Count;
            }
        }
    }

    public void Add(string secret, CallbackEntry entry, MonotonicTime now)
    {
        lock (_lock)
        {
            if (_entries.Count >= limit)
            {
                EndExpired(now);
            }

            if (_entries.Count >= limit)
            {
                throw new InvalidOperationException(
                    $"This node has reached its limit of {limit} remote callbacks (CallbackLimit). Revoke some "
                    + "callbacks, or shorten their leases.");
            }

            _entries.Add(secret, entry);
        }
    }

    /// <summary>Finds a callback, or returns why there is none.</summary>
    public CallbackEntry? Find(string secret, MonotonicTime now, out CallResult missing)
    {
        lock (_lock)
        {
            if (_entries.TryGetValue(secret, out CallbackEntry? entry))
            {
                if (entry.Expires > now)
                {
                    missing = default;
                    return entry;
                }

                End(secret, CallResult.CallbackExpired);
            }

            missing = _ended.GetValueOrDefault(secret, CallResult.CallbackUnknown);
            return null;
        }
    }

    public bool Renew(string secret, MonotonicTime now, MonotonicTime expires)
    {
        lock (_lock)
        {
            if (Find(secret, now, out _) is not { } entry)
            {
                return false;
            }

            entry.Expires = expires;
            return true;
        }
    }

    public bool Revoke(string secret, MonotonicTime now)
    {
        lock (_lock)
        {
            if (Find(secret, now, out _) is null)
            {
                return false;
            }

            End(secret, CallResult.CallbackRevoked);
            return true;
        }
    }

    /// <summary>Removes callbacks whose lease has expired, so that their functions can be collected.</summary>
    public void EndExpired(MonotonicTime now)
    {
        lock (_lock)
        {
            foreach ((string secret, CallbackEntry entry) in _entries)
            {
                if (entry.Expires <= now)
                {
                    End(secret, CallResult.CallbackExpired);
                }
            }
        }
    }

    public void Clear()
    {
        lock (_lock)
        {
            _entries.Clear();
        }
    }

    private void End(string secret, CallResult reason)
    {
        _entries.Remove(secret);
        _ended[secret] = reason;
        _endedOrder.Enqueue(secret);
        if (_endedOrder.Count > limit)
        {
            _ended.Remove(_endedOrder.Dequeue());
        }
    }
}
