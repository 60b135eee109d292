using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Holds an <see cref="OriginLog"/> for each node that has published in a group, and limits the number of
/// origins that are not known as members of the cluster.</summary>
/// <remarks>
/// <para>A rumor may arrive before this node knows its origin as a member. So up to
/// <see cref="GossipSettings.StrangersLimit"/> unknown origins are allowed. Rumors of further unknown origins are
/// refused, and repair fetches them when their origin proves to be a member.</para>
/// <para>At the limit, an unknown origin is forgotten if no message has named it for
/// <see cref="GossipSettings.Retention"/>. If it were forgotten earlier, a late copy could be delivered twice.</para>
/// </remarks>
internal sealed class OriginTable(GossipSettings settings, NodeId self, Predicate<NodeId> isMember)
{
    private readonly Dictionary<NodeId, OriginLog> _byOrigin = [];
    private readonly List<OriginLog> _origins = [];
    private OriginLog? _latest;
    private int _unknownCount;
    private MonotonicTime _nextCount = MonotonicTime.Zero;

    /// <summary>Gets the origins in the order of their first rumors.</summary>
    public IReadOnlyList<OriginLog> All => _origins;

    /// <summary>Gets the last sequence numbers of forgotten origins.</summary>
    public ForgottenOrigins Forgotten { get; } = new();

    public OriginLog? Find(NodeId origin) =>
        _latest is { } latest && latest.Origin == origin ? latest : _latest = _byOrigin.GetValueOrDefault(origin);

    /// <summary>Finds or adds an origin; null if it is unknown and the limit is reached.</summary>
    public OriginLog? Get(NodeId origin, MonotonicTime now)
    {
        if (Find(origin) is { } log)
        {
            log.MentionedAt = now;
            return log;
        }

        bool isUnknown = origin != self && !isMember(origin);
        if (isUnknown && !HasCapacity(now))
        {
            return null;
        }

        if (_origins.Count >= ProtocolLimits.Members + settings.StrangersLimit)
        {
            // Not all of these are members: forget unknown origins, the oldest first.
            EvictUnknown(now, mustForget: true);
        }

        _unknownCount += isUnknown ? 1 : 0;
        (ulong watermark, bool wasCounted) = Forgotten.Take(origin);
        log = new OriginLog(origin, settings.TrackedRumors) { MentionedAt = now, WasCounted = wasCounted };
        log.Window.RaiseWatermark(watermark, lost: null);
        _byOrigin.Add(origin, log);
        _origins.Add(log);
        return log;
    }

    /// <summary>Forgets origins that are not members of the group, have no retained rumors and were not named for
    /// <see cref="GossipSettings.OriginMemory"/>.</summary>
    /// <param name="view">The members of the group.</param>
    /// <param name="now">The time.</param>
    /// <returns>When to call this again; never if every origin is a member.</returns>
    public MonotonicTime Forget(GroupView view, MonotonicTime now)
    {
        MonotonicTime next = MonotonicTime.Never;
        int before = _origins.Count;
        foreach (OriginLog log in _origins)
        {
            if (log.Origin == self || view.Contains(log.Origin))
            {
                log.MentionedAt = MonotonicTime.Max(log.MentionedAt, now);
                continue;
            }

            MonotonicTime end = log.MentionedAt + settings.OriginMemory;
            if (log.RetainedCount == 0 && end <= now)
            {
                Forget(log);
            }
            else
            {
                next = MonotonicTime.Min(next, MonotonicTime.Max(end, now + (settings.OriginMemory / 8)));
            }
        }

        RemoveForgotten();
        if (_origins.Count < before)
        {
            _nextCount = now;
        }

        return next;
    }

    /// <summary>Returns whether another unknown origin may be added.</summary>
    /// <remarks>At the limit, some origins may have become members or have expired. That is checked rarely, so that a
    /// flood of rumors causes little work.</remarks>
    private bool HasCapacity(MonotonicTime now)
    {
        if (_unknownCount >= settings.StrangersLimit && now >= _nextCount)
        {
            _nextCount = now + settings.RepairInterval;
            EvictUnknown(now, mustForget: false);
        }

        return _unknownCount < settings.StrangersLimit;
    }

    /// <summary>Counts the unknown origins. At the limit, forgets the oldest until half of the capacity is
    /// free.</summary>
    /// <param name="now">The time.</param>
    /// <param name="mustForget">Whether to also forget origins that were named recently or have retained
    /// rumors.</param>
    private void EvictUnknown(MonotonicTime now, bool mustForget)
    {
        List<OriginLog> unknown = _origins.FindAll(log => log.Origin != self && !isMember(log.Origin));
        _unknownCount = unknown.Count;
        if (_unknownCount < settings.StrangersLimit)
        {
            return;
        }

        unknown.Sort(
            static (left, right) => (left.MentionedAt, left.Origin).CompareTo((right.MentionedAt, right.Origin)));
        foreach (OriginLog log in unknown)
        {
            bool mayGo = log.RetainedCount == 0 && now - log.MentionedAt >= settings.Retention;
            if (_unknownCount <= settings.StrangersLimit / 2 || !(mayGo || mustForget))
            {
                break;
            }

            Forget(log);
            _unknownCount--;
        }

        RemoveForgotten();
    }

    private void Forget(OriginLog log)
    {
        _byOrigin.Remove(log.Origin);
        Forgotten.Add(log.Origin, log.Window.Top, wasCounted: !log.IsFresh || log.WasCounted);
    }

    private void RemoveForgotten()
    {
        if (_byOrigin.Count < _origins.Count)
        {
            _latest = null;
            _origins.RemoveAll(log => !_byOrigin.ContainsKey(log.Origin));
        }
    }
}
