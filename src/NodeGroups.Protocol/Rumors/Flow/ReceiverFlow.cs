using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Makes the origins of rumors, this node included, hold back while this node's readers are slow, and while it
/// misses rumors that members may soon not retain any more.</summary>
internal sealed class OriginHolds(
    GroupPeers peers, RumorStore store, PublicationGate gate, MissingRumors missing, GroupEffects effects)
{
    /// <summary>How often the hold for the same late rumor is renewed before this node abandons it.</summary>
    private const int RenewalsLimit = 6;

    /// <summary>How long no late rumor holds anybody after one was abandoned: others may never come, either.</summary>
    private static readonly TimeSpan s_truce = 30 * PublicationGate.HoldTime;

    private static readonly TimeSpan s_pause = PublicationGate.HoldTime / 4;
    private static readonly TimeSpan s_pauseIfLate = PublicationGate.HoldTime / 40;
    private bool _isSlow;
    private bool _isLate;
    private int _renewals;
    private (NodeId Origin, ulong Sequence) _oldest;
    private MonotonicTime _truceEnd = MonotonicTime.Zero;

    /// <summary>Gets when to renew the holds.</summary>
    public MonotonicTime Next { get; private set; } = MonotonicTime.Never;

    private bool IsActive => _isSlow || _isLate;

    /// <summary>Starts or ends to hold because readers are slow.</summary>
    public void SetPressure(bool isSlow, MonotonicTime now)
    {
        _isSlow = isSlow;
        Update(now);
    }

    /// <summary>Renews the holds, which would end otherwise.</summary>
    public void Renew(MonotonicTime now)
    {
        _renewals = missing.Late.Oldest == _oldest ? _renewals + 1 : 1;
        _oldest = missing.Late.Oldest;
        if (_isLate && _renewals > RenewalsLimit)
        {
            _truceEnd = now + s_truce;
        }

        Update(now);
    }

    /// <summary>Holds the origin of a new rumor, with few messages a second.</summary>
    public void OnRumor(OriginLog origin, MonotonicTime now)
    {
        if (IsAnyLate(now) != _isLate)
        {
            Update(now);
        }

        if (IsActive && (origin.HeldAt is not { } heldAt || now - heldAt >= (_isLate ? s_pauseIfLate : s_pause)))
        {
            origin.HeldAt = now;
            Send(origin, isHold: true);
        }
    }

    /// <summary>Stops without a message.</summary>
    public void Stop()
    {
        _isSlow = false;
        _isLate = false;
        Next = MonotonicTime.Never;
    }

    private bool IsAnyLate(MonotonicTime now)
    {
        bool isAny = missing.Late.IsAny(missing);
        if (isAny && now < _truceEnd)
        {
            missing.Late.Abandon();
            return false;
        }

        return isAny;
    }

    /// <summary>Holds all origins, or ends that if the reasons are gone.</summary>
    private void Update(MonotonicTime now)
    {
        _isLate = IsAnyLate(now);
        _renewals = _isLate ? _renewals : 0;
        Next = IsActive ? now + (PublicationGate.HoldTime / 2) : MonotonicTime.Never;
        gate.Set(peers.Self, IsActive, now);
        foreach (OriginLog origin in store.Origins)
        {
            if (origin.HeldAt is not null)
            {
                origin.HeldAt = IsActive ? origin.HeldAt : null;
                Send(origin, IsActive);
            }
        }
    }

    private void Send(OriginLog origin, bool isHold)
    {
        if (peers.Find(origin.Origin) is >= 0 and int index)
        {
            effects.Send(index, new GossipControl(
                peers.Group, GossipMessageKind.Hold, default, 0, 0, isHold ? 1UL : 0));
        }
    }
}
