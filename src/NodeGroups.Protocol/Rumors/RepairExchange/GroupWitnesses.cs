using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Checks that up to two other members of a group, this node's witnesses, have received or reported as lost
/// every rumor that this node has had. A witness thus notices even a rumor that expired before it could arrive; see
/// <see cref="Witness"/>.</summary>
/// <remarks>
/// While a witness is unreachable, the member that replied last is its substitute, and this node compares digests with
/// the substitute. Ordinary repair rounds are not enough: they would find a reachable member only at random, and they
/// end when nothing is retained.
/// </remarks>
internal sealed class GroupWitnesses(GroupScope group, DigestExchange exchange)
{
    private readonly Witness[] _witnesses =
        [.. Enumerable.Range(0, WitnessWatermarks.Count).Select(ring => new Witness(group, exchange, ring))];

    private readonly PartitionWarnings _warnings = new(group);
    private bool _hasViewChanged;
    private bool _mayDiffer;
    private double _stored;
    private MonotonicTime _nextSubstitute;
    private int _searched;

    /// <summary>Records a change of the view, which the next check applies.</summary>
    public void OnViewChanged(GroupViewChange change, bool isFirst, MonotonicTime now)
    {
        _hasViewChanged = true;
        _warnings.OnViewChanged(change, isFirst, now);
    }

    /// <inheritdoc cref="Witness.OnPartitioned"/>
    public void OnPartitioned() => Array.ForEach(_witnesses, static witness => witness.OnPartitioned());

    /// <summary>Records the entries of a member that have just been compared.</summary>
    public void OnCompared(NodeId from, IReadOnlyList<DigestEntry> entries)
    {
        _mayDiffer = true;
        Find(from)?.OnShown(entries);
        if (exchange.FoundExpired && exchange.FoundLost)
        {
            // The witnesses may have lost the same rumors. If each node waited for its check, a large group would take
            // minutes.
            Array.ForEach(_witnesses, static witness => witness.SendWatermarks());
        }
    }

    /// <summary>Records a member's low watermarks, after <see cref="OnCompared"/>.</summary>
    public void OnReply(NodeId from, Watermarks watermarks, MonotonicTime now) => Find(from)?.OnReply(watermarks, now);

    /// <summary>Checks that the witnesses reply, and have shown the watermarks that this node had at the last
    /// check.</summary>
    public void Check(PeerLinks links, MonotonicTime now)
    {
        if (_hasViewChanged)
        {
            _witnesses[0].Choose(taken: default, now);
            _witnesses[1].Choose(taken: _witnesses[0].Peer.Id, now);
        }

        if (_hasViewChanged || _mayDiffer || _stored < group.Store.Stored)
        {
            CompareWatermarks();
        }

        _hasViewChanged = false;
        int misses = 0;
        foreach (Witness witness in _witnesses)
        {
            misses = Math.Max(misses, links.MissesOf(witness.Peer.Id));
            witness.Check(links, now);
        }

        _warnings.CheckSilence(misses, misses > 0 ? UseSubstitute(links, now) : now, now);
        _warnings.CheckDepartures(links);
    }

    /// <inheritdoc cref="Witness.HandOver"/>
    public void HandOver(OriginLog own, MonotonicTime now) =>
        Array.ForEach(_witnesses, witness => witness.HandOver(own, now));

    /// <summary>Forgets the witnesses.</summary>
    public void Stop() => Array.ForEach(_witnesses, static witness => witness.Stop());

    private Witness? Find(NodeId peer) =>
        _witnesses[0].Peer.Id == peer ? _witnesses[0] : _witnesses[1].Peer.Id == peer ? _witnesses[1] : null;

    private void CompareWatermarks()
    {
        bool isActive = _stored < group.Store.Stored;
        _stored = group.Store.Stored;
        _mayDiffer = false;
        Array.ForEach(_witnesses, static witness => witness.IsBehind = false);
        foreach (OriginLog log in group.Store.Origins)
        {
            // New rumors start rounds, which repair the retained rumors. Watermarks would only burden a witness that
            // lags.
            ulong required = isActive && log.RetainedCount > 0
                ? Math.Min(log.CheckedWatermark, log.Oldest - 1)
                : log.CheckedWatermark;
            foreach (Witness witness in _witnesses)
            {
                witness.IsBehind |= witness.Lacks(log, required);
                _mayDiffer |= witness.Lacks(log, Math.Max(log.Window.Top, log.GapsUpTo));
            }

            log.CheckedWatermark = log.Window.Watermark;
        }
    }

    /// <summary>Compares with the member that replied last, or queries the next member if none replies.</summary>
    /// <returns>When a member last replied.</returns>
    private MonotonicTime UseSubstitute(PeerLinks links, MonotonicTime now)
    {
        Member[] others = [.. group.Peers.View.Members.Where(member => member.Id != group.Peers.Self)];
        Member latest = others.MaxBy(member => links.RepliedAt(member.Id))!;
        MonotonicTime repliedAt = links.RepliedAt(latest.Id);
        if (repliedAt == default || links.HasMissedRecently(latest.Id))
        {
            _searched = (_searched + 1) % others.Length;
            links.Query(others[_searched].Id);
        }
        else if (now >= _nextSubstitute)
        {
            _nextSubstitute = now + group.Settings.IdleRepairInterval;
            group.Effects.Send(latest.ToPeer(), exchange.Write(wantsReply: true));
            group.Effects.Send(latest.ToPeer(), new WatermarksRequest(group.Peers.Group));
            links.Query(latest.Id);
        }

        return repliedAt;
    }
}
