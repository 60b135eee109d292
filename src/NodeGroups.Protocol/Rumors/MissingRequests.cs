using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Requests the rumors that are overdue: one message for each holder and origin.</summary>
internal sealed class MissingRequests(
    GroupPeers peers,
    RumorStore store,
    MissingRumors missing,
    HistoryBatch history,
    GroupDelivery delivery,
    GroupEffects effects)
{
    private const int Limit = 4096;
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(3);
    private readonly List<(int Holder, NodeId Origin, ulong Sequence)> _due = [];
    private readonly List<ulong> _sequences = [];

    /// <summary>Gets when <see cref="Send"/> is due.</summary>
    public MonotonicTime Next => MonotonicTime.Min(missing.Next, NextHistory);

    private MonotonicTime NextHistory => MonotonicTime.Max(missing.NextHistory, history.End);

    /// <summary>Sends the requests that are due.</summary>
    public void Send(MonotonicTime now)
    {
        while (_due.Count < Limit && missing.TryTake(now, out NodeId origin, out ulong sequence, out NodeId holder))
        {
            TryAdd(origin, sequence, holder, now);
        }

        if (NextHistory <= now)
        {
            history.Start(now);
            while (history.HasRoom && missing.TryTakeHistory(now, out NodeId origin, out ulong sequence, out NodeId holder))
            {
                GiveUpIfInTheWay(origin, sequence, now);
                if (TryAdd(origin, sequence, holder, now))
                {
                    history.Add(origin, sequence);
                }
            }
        }

        _due.Sort();
        for (int i = 0; i < _due.Count; i++)
        {
            (int holder, NodeId origin, ulong sequence) = _due[i];
            _sequences.Add(sequence);
            if (i + 1 == _due.Count || (_due[i + 1].Holder, _due[i + 1].Origin) != (holder, origin)
                || _sequences.Count == ProtocolLimits.SequencesPerPull)
            {
                effects.Send(holder, new GossipPull(peers.Group, origin, _sequences.ToArray()));
                _sequences.Clear();
            }
        }

        _due.Clear();
    }

    /// <summary>Gives history up for the sake of the origin's later rumors, which wait behind it.</summary>
    private void GiveUpIfInTheWay(NodeId origin, ulong sequence, MonotonicTime now)
    {
        if (now - missing.MissingSince(origin, sequence) < s_patience || !store.IsMissing(origin, sequence)
            || store.FindOrigin(origin) is not { } log)
        {
            return;
        }

        if (peers.Find(origin) < 0 && now - history.LastArrival >= s_patience)
        {
            // It has left with the members that had it, and so nobody reports it as gone.
            delivery.GiveUp(log, log.History);
        }
        else if (log.Order is not null && log.Window.Top > log.History)
        {
            // Not what is younger than the application. That may have loaded its data before, and relies on the changes.
            delivery.GiveUp(log, Math.Min(log.History, log.BeforeApplication));
        }
    }

    private bool TryAdd(NodeId origin, ulong sequence, NodeId holder, MonotonicTime now)
    {
        int index = peers.Find(holder);
        if (!store.IsMissing(origin, sequence))
        {
            missing.Forget(origin, sequence);
        }
        else if (index < 0 && holder != origin)
        {
            missing.OnHolderGone(origin, sequence, holder, now);
        }
        else if (index >= 0)
        {
            _due.Add((index, origin, sequence));
            return true;
        }

        return false;
    }
}
