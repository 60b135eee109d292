namespace NodeGroups.Transport;

/// <summary>Limits the number of concurrent dials (outgoing connection attempts) of a node. Thread-safe.</summary>
/// <remarks>
/// When a cluster forms, all nodes dial each other at once. On a busy machine, these dials would all time out and
/// restart. So dials beyond the limit wait in a queue, where they cost nothing and cannot time out. They often become
/// unnecessary, because the other side dials first.
/// <para>The limit applies twice: to dials for the application's frames, and to all other dials, so neither delays the
/// other. Retries after a failure count among the other dials. They get at most half of those slots, so that dead
/// addresses do not delay dials to running nodes.</para>
/// </remarks>
internal sealed class DialSlots(int limit)
{
    private readonly Lock _gate = new();
    private readonly Queue<TcpPeer>[] _waiting = [new(), new(), new()];
    private readonly int[] _running = new int[3];

    /// <summary>Takes a slot, or queues the dial for one.</summary>
    /// <returns>True if the caller has a slot and must start the dial.</returns>
    public bool TryStart(TcpPeer peer, DialKind kind)
    {
        lock (_gate)
        {
            bool isFree = TryTake(kind);
            if (!isFree)
            {
                _waiting[(int)kind].Enqueue(peer);
            }

            return isFree;
        }
    }

    /// <summary>Releases a slot that was taken for the given kind of dial.</summary>
    /// <param name="kind">The kind of dial for which it was taken.</param>
    public void Release(DialKind kind)
    {
        lock (_gate)
        {
            _running[(int)kind]--;
        }
    }

    /// <summary>Gives a free slot to a queued dial. Each kind is served in FIFO order, and retries come last.</summary>
    /// <param name="kind">The kind of dial for which the slot is.</param>
    /// <returns>The peer to dial; null if none waits or no slot is free.</returns>
    public TcpPeer? Next(out DialKind kind)
    {
        lock (_gate)
        {
            foreach (DialKind next in
                (ReadOnlySpan<DialKind>)[DialKind.Application, DialKind.Background, DialKind.Retried])
            {
                if (_waiting[(int)next].Count > 0 && TryTake(next))
                {
                    kind = next;
                    return _waiting[(int)next].Dequeue();
                }
            }

            kind = default;
            return null;
        }
    }

    private bool TryTake(DialKind kind)
    {
        int others = _running[(int)DialKind.Background] + _running[(int)DialKind.Retried];
        bool isFree = kind switch
        {
            DialKind.Application => _running[(int)kind] < limit,
            DialKind.Retried => others < limit && _running[(int)kind] < (limit + 1) / 2,
            _ => others < limit,
        };
        _running[(int)kind] += isFree ? 1 : 0;
        return isFree;
    }
}
