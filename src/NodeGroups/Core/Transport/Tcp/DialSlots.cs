namespace NodeGroups.Transport;

/// <summary>Limits the dials of one node that run at the same time.</summary>
/// <remarks>When a cluster forms, each node dials every other one at the same time. On a busy machine all these dials
/// would time out and start again. Dials that wait here cost nothing, have no time-out yet, and many become unnecessary
/// because the other side dials first. Dials for the application have slots of their own, as many as all others
/// together, so neither kind delays the other. Addresses that failed last time get at most half of the other slots, so
/// that dead addresses do not delay dials of running nodes. Thread-safe.</remarks>
internal sealed class DialSlots(int limit)
{
    private readonly Lock _gate = new();
    private readonly Queue<TcpPeer>[] _waiting = [new(), new(), new()];
    private readonly int[] _running = new int[3];

    /// <summary>Takes a slot, or queues the dial for one.</summary>
    /// <param name="peer">The peer to dial.</param>
    /// <param name="kind">The reason for the dial.</param>
    /// <returns>True if it has a slot and has to start now.</returns>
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

    /// <summary>Returns a slot.</summary>
    /// <param name="kind">The kind of dial for which it was taken.</param>
    public void Release(DialKind kind)
    {
        lock (_gate)
        {
            _running[(int)kind]--;
        }
    }

    /// <summary>Gives a free slot to a dial that waits: in their order for each kind, and failed addresses
    /// last.</summary>
    /// <param name="kind">The kind of dial for which the slot is.</param>
    /// <returns>The peer to dial; null if none waits or no slot is free.</returns>
    public TcpPeer? Next(out DialKind kind)
    {
        lock (_gate)
        {
            foreach (DialKind next in (ReadOnlySpan<DialKind>)[DialKind.Wanted, DialKind.Background, DialKind.Retried])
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
            DialKind.Wanted => _running[(int)kind] < limit,
            DialKind.Retried => others < limit && _running[(int)kind] < (limit + 1) / 2,
            _ => others < limit,
        };
        _running[(int)kind] += isFree ? 1 : 0;
        return isFree;
    }
}
