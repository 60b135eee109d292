using NodeGroups.Protocol;

namespace NodeGroups.Caching;

/// <summary>Decides which marks of removed and expired entries no instance needs. Only one that has missed a change does,
/// and one that has vanished in silence may return.</summary>
internal sealed class MarkRetention
{
    /// <summary>The time within which a renewal that has crossed a removal has arrived.</summary>
    private static readonly TimeSpan s_settling = TimeSpan.FromSeconds(30);

    /// <summary>When an instance has last vanished in silence; null if none has.</summary>
    private TimeSpan? _absentAt;

    public void OnVanished(TimeSpan now) => _absentAt = now;

    /// <summary>Inherits what a peer knows, or a frozen instance would bring entries back after a deployment. One of
    /// 0.1.1752 does not tell, so an instance may just have vanished.</summary>
    public void OnPage(Page page, TimeSpan now)
    {
        TimeSpan? absentAt = page.BytesLimit == 0 ? now : now - page.AbsenceAge;
        if (_absentAt is null || absentAt > _absentAt)
        {
            _absentAt = absentAt;
        }
    }

    /// <summary>Returns the <see cref="Page.AbsenceAge"/>. A peer that is silent now may vanish before the asker has met
    /// it.</summary>
    public TimeSpan? FindAbsenceAge(IReadOnlyList<CachePeer> peers, TimeSpan now) =>
        peers.Any(peer => !peer.HasEnded && now - peer.HeardAt >= CacheLimits.Lease) ? TimeSpan.Zero : now - _absentAt;

    public SettledChanges FindSettled(IReadOnlyList<CachePeer> peers, TimeSpan now)
    {
        long position = long.MaxValue;
        TimeSpan completeAt = now;
        foreach (CachePeer peer in peers)
        {
            if (peer.Log.CompleteAt is not { } at)
            {
                return default;
            }

            position = Math.Min(position, peer.Follower.Cursor);
            completeAt = TimeSpan.Min(completeAt, at);
        }

        return new SettledChanges(new LogPrefix(position, completeAt - s_settling), IsAnyAbsent: now - _absentAt < CacheLimits.Memory);
    }
}
