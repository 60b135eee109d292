using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Queues this node's publications while a member's readers are slow, and while they would displace rumors
/// that others may still have to fetch.</summary>
/// <remarks>
/// A hold lasts a second, and its member renews it twice in that time. After <see cref="GossipSettings.HoldLimit"/>, it
/// is ignored until the member releases it or is silent for as long, so that one blocked reader does not stop a group
/// for ever.
/// <para>
/// What has waited continues in parts of an eighth of what is retained, with pauses. All at once, it would displace
/// every rumor that a member has just started to fetch.
/// </para>
/// </remarks>
internal sealed class PublicationGate(
    GossipSettings settings, GossipDelays delays, GroupPeers peers, RumorStore store, StreamWindow window)
{
    private const int WaitingLimit = 16_384;
    private const int Parts = 8;
    private const int Attempts = 4;
    private readonly Queue<PublishRumor> _waiting = new();
    private readonly Dictionary<NodeId, (MonotonicTime Since, MonotonicTime Until)> _holders = [];
    private double _partStart;
    private MonotonicTime _nextPart = MonotonicTime.Zero;

    /// <summary>Gets how long a hold lasts unless it is renewed.</summary>
    public static TimeSpan HoldTime { get; } = TimeSpan.FromSeconds(1);

    /// <summary>Gets when the first queued publication may continue if no hold is renewed.</summary>
    public MonotonicTime Next { get; private set; } = MonotonicTime.Never;

    /// <summary>Gets the time in which what has waited may displace everything: enough to fetch a rumor.</summary>
    private TimeSpan Turnover => TimeSpan.Max(settings.MinimumRetention, Attempts * delays.Answer);

    /// <summary>Sets, renews or releases a member's hold.</summary>
    public void Set(NodeId member, bool isHold, MonotonicTime now)
    {
        if (!isHold)
        {
            _holders.Remove(member);
            Next = _waiting.Count > 0 ? now : MonotonicTime.Never;
            return;
        }

        if (!_holders.TryGetValue(member, out (MonotonicTime Since, MonotonicTime Until) hold)
            || now - hold.Until > settings.HoldLimit)
        {
            hold.Since = now;
        }

        _holders[member] = (hold.Since, now + HoldTime);
    }

    /// <summary>Ends the holds of nodes that are no members any more.</summary>
    public void OnViewChanged()
    {
        window.Update();
        foreach (NodeId holder in _holders.Keys)
        {
            if (!peers.View.Contains(holder))
            {
                _holders.Remove(holder);
            }
        }
    }

    /// <summary>Returns whether a publication must wait.</summary>
    public bool MustWait(MonotonicTime now) => _waiting.Count > 0 || FindEnd(now) > now;

    /// <summary>Queues a publication.</summary>
    /// <returns>False if too many wait.</returns>
    public bool TryEnqueue(PublishRumor command, MonotonicTime now)
    {
        if (_waiting.Count >= WaitingLimit)
        {
            return false;
        }

        _partStart = _waiting.Count == 0 ? store.Stored : _partStart;
        _waiting.Enqueue(command);
        Next = FindEnd(now);
        return true;
    }

    /// <summary>Takes a publication that no longer has to wait.</summary>
    public bool TryTake(MonotonicTime now, out PublishRumor? command)
    {
        MonotonicTime end = _waiting.Count == 0 ? MonotonicTime.Never : MonotonicTime.Max(FindEnd(now), _nextPart);
        Next = end;
        command = null;
        if (end > now || !_waiting.TryDequeue(out command))
        {
            return false;
        }

        if (_waiting.Count > 0 && store.Stored - _partStart >= 1.0 / Parts && !store.IsOldestConfirmed)
        {
            _partStart = store.Stored;
            _nextPart = now + (Turnover / Parts);
        }

        return true;
    }

    /// <summary>Takes any publication, and ends all holds.</summary>
    public bool TryTakeAny(out PublishRumor? command)
    {
        Next = MonotonicTime.Never;
        _holders.Clear();
        window.Stop();
        return _waiting.TryDequeue(out command);
    }

    private MonotonicTime FindEnd(MonotonicTime now)
    {
        MonotonicTime end = window.Wait(now);
        if (peers.Members.PeerCount > 0 && store.IsFull && !store.IsOldestConfirmed)
        {
            end = MonotonicTime.Max(end, store.OldestArrival + settings.MinimumRetention);
        }

        foreach ((MonotonicTime since, MonotonicTime until) in _holders.Values)
        {
            if (now - since < settings.HoldLimit)
            {
                end = MonotonicTime.Max(end, until);
            }
        }

        return end;
    }
}
