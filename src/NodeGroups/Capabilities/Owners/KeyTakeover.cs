using NodeGroups.Runtime;

namespace NodeGroups.Owners;

/// <summary>Makes this node, as the new owner of a key, wait until no other member runs the key's job, or until a
/// timeout. Thread-safe.</summary>
/// <remarks>The previous owner is not always known: a joining node has not seen the earlier views, and after several
/// quick changes, an even earlier owner may still be stopping. So every member that runs the jobs is polled, with one
/// call for all waiting keys. Nothing is sent while no key waits.</remarks>
/// <param name="self">This node.</param>
/// <param name="group">The group.</param>
/// <param name="peers">Queries the other members; null if the node is a test's fake.</param>
/// <param name="time">The clock.</param>
/// <param name="diagnostics">The log.</param>
/// <param name="limit">The longest wait for a member that still runs the job.</param>
internal sealed class KeyTakeover(
    NodeId self, IGroup group, OwnerPeers? peers, TimeProvider time, OwnerDiagnostics diagnostics, TimeSpan limit)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(100);

    private readonly LoopGuard _loops = NodeTime.Of(time).Loops;
    private readonly Lock _lock = new();
    private readonly List<Waiter> _waiters = [];

    /// <summary>The members with a query in flight.</summary>
    private readonly HashSet<NodeId> _queried = [];
    private bool _isPolling;

    public TimeSpan HandOverTimeout => limit;

    /// <summary>Waits until the job for a key may start.</summary>
    public Task WaitAsync(string key, ulong hash, CancellationToken cancellationToken)
    {
        Waiter waiter = new(key, hash, time.GetTimestamp(), cancellationToken);
        lock (_lock)
        {
            _waiters.Add(waiter);
            if (!_isPolling)
            {
                _isPolling = true;
                _loops.Start("taking over keys", PollAsync, CancellationToken.None);
            }
        }

        return waiter.MayStart.Task.WaitAsync(cancellationToken);
    }

    private async Task PollAsync()
    {
        do
        {
            await Task.Delay(s_interval, time).ConfigureAwait(false);
        }
        while (Poll());
    }

    /// <returns>Whether keys still wait.</returns>
    private bool Poll()
    {
        GroupView view = group.View.Workers;
        Member[] others = peers is null ? [] : [.. view.Members.Where(member => member.Id != self)];
        lock (_lock)
        {
            _waiters.RemoveAll(waiter => waiter.Stop.IsCancellationRequested || TryStart(waiter, view, others));
            foreach (Member member in others.Where(member => !_queried.Contains(member.Id)))
            {
                Waiter[] open = [.. _waiters.Where(waiter => !waiter.Free.Contains(member.Id))];
                if (open.Length > 0)
                {
                    _loops.Start("querying the owners of keys", () => QueryAsync(member, open), CancellationToken.None);
                    _queried.Add(member.Id);
                }
            }

            return _isPolling = _waiters.Count > 0;
        }
    }

    private bool TryStart(Waiter waiter, GroupView view, Member[] others)
    {
        // A member that was out of view may have claimed the key without querying this node.
        waiter.Free.RemoveWhere(id => !view.Contains(id));
        TimeSpan waited = time.GetElapsedTime(waiter.Since);
        bool mayStart = waited >= OwnerTimes.SettlingDelay;
        Member? unconfirmed = null;
        foreach (Member member in others.Where(member => !waiter.Free.Contains(member.Id)))
        {
            unconfirmed = member;
            waiter.LastReply.TryAdd(member.Id, time.GetTimestamp());
            mayStart &= waited >= limit
                || time.GetElapsedTime(waiter.LastReply[member.Id]) >= OwnerTimes.SilenceTimeout;
        }

        if (mayStart && unconfirmed is not null)
        {
            diagnostics.OnUnconfirmed(waiter.Key, unconfirmed);
        }

        return mayStart && waiter.MayStart.TrySetResult();
    }

    private async Task QueryAsync(Member member, Waiter[] waiters)
    {
        foreach (Waiter[] batch in waiters.Chunk(peers!.KeysPerCall))
        {
            ulong[] keys = [.. batch.Select(static waiter => waiter.Hash)];
            if (await peers.FindHeldAsync(member, keys).ConfigureAwait(false) is not { } held)
            {
                break;
            }

            Record(member.Id, batch, [.. held]);
        }

        lock (_lock)
        {
            _queried.Remove(member.Id);
        }
    }

    private void Record(NodeId member, Waiter[] waiters, HashSet<ulong> held)
    {
        lock (_lock)
        {
            foreach (Waiter waiter in waiters)
            {
                if (held.Contains(waiter.Hash))
                {
                    waiter.LastReply[member] = time.GetTimestamp();
                }
                else
                {
                    waiter.LastReply.Remove(member);
                    waiter.Free.Add(member);
                }
            }
        }
    }

    private sealed record Waiter(string Key, ulong Hash, long Since, CancellationToken Stop)
    {
        public TaskCompletionSource MayStart { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>Gets the members that have reported that they do not hold the key.</summary>
        public HashSet<NodeId> Free { get; } = [];

        /// <summary>Gets when each remaining member last replied, or else was first queried.</summary>
        public Dictionary<NodeId, long> LastReply { get; } = [];
    }
}
