using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The member before this node on one ring, which has to show that it has reached this node's floors.</summary>
/// <remarks>
/// A ring crosses every division of a group, so whatever a part has missed, one of its members is the witness of a node
/// that knows it. Without a fault, the witness shows its floors in the digest that it sends along the ring after each
/// rumor, and costs nothing. Otherwise this node sends its own floors and requests the witness's, until they agree.
/// </remarks>
internal sealed class Witness(GroupScope group, DigestExchange exchange, int ring)
{
    /// <summary>Attempts double their distance so often, as nodes of 0.1.1067 or older never answer.</summary>
    private const int Doublings = 10;

    /// <summary>After so many attempts, an origin that has left and that the witness does not name is one that it has
    /// forgotten, or one from before its time.</summary>
    private const int AttemptsForFormer = 3;

    private readonly RumorStore _store = group.Store;
    private MonotonicTime _answeredAt;
    private MonotonicTime _nextAttempt;
    private int _attempts;
    private bool _mayKnowMore;

    /// <summary>Gets the member; without an id if there is none.</summary>
    public Peer Peer { get; private set; }

    /// <summary>Gets or sets a value indicating whether the last check found that it lacks older rumors.</summary>
    public bool IsBehind { get; set; }

    /// <summary>Chooses the member, without sorting the ring.</summary>
    /// <param name="taken">The witness of another ring; if it is the same here, this ring has none.</param>
    /// <param name="now">The time.</param>
    public void Choose(NodeId taken, MonotonicTime now)
    {
        NodeId self = group.Peers.Self;
        ulong own = RingTable.KeyOf(ring, self);
        Member? previous = group.Peers.View.Members
            .Where(member => member.Id != self && group.Node.Membership.IsPresent(member.Id))
            .MaxBy(member => RingTable.KeyOf(ring, member.Id) - own);
        Peer chosen = previous is null || previous.Id == taken || !group.Peers.IsMember ? default : previous.ToPeer();
        if (chosen == Peer)
        {
            return;
        }

        Peer = chosen;
        _answeredAt = now;
        ResetAttempts();
        foreach (OriginLog log in _store.Origins)
        {
            log.Shown[ring] = 0;
        }
    }

    /// <summary>Returns whether it has yet to show an origin's floor.</summary>
    public bool Lacks(OriginLog log, ulong floor) =>
        log.Shown[ring] < floor && !Peer.Id.IsNone && log.Origin != Peer.Id;

    /// <summary>Requests its floors even if it lacks nothing, as this node was out of reach. Nodes of 0.1.1443 or older
    /// have no witnesses, and so would not send theirs.</summary>
    public void OnCutOff()
    {
        _mayKnowMore = true;
        ResetAttempts();
    }

    /// <summary>Records the floors in its digest.</summary>
    public void OnShown(IReadOnlyList<DigestEntry> entries)
    {
        for (int i = 0; i < entries.Count; i++)
        {
            if (_store.FindOrigin(entries[i].Origin) is { } log)
            {
                log.Shown[ring] = Math.Max(log.Shown[ring], entries[i].Floor);
            }
        }
    }

    /// <summary>Records its answer, after <see cref="OnShown"/>.</summary>
    public void OnAnswer(Floors floors, MonotonicTime now)
    {
        _mayKnowMore = false;
        _nextAttempt = MonotonicTime.Min(_nextAttempt, now + group.Settings.IdleRepairInterval);
        if (_attempts < AttemptsForFormer)
        {
            return;
        }

        bool isFull = floors.Entries.Count >= ProtocolLimits.EntriesPerDigest;
        foreach (OriginLog log in _store.Origins.Where(log => isFull || !group.Peers.View.Contains(log.Origin)))
        {
            log.Shown[ring] = Math.Max(log.Shown[ring], log.CheckedFloor);
        }
    }

    /// <summary>Exchanges floors if they may differ. While the link is broken, it only queries that.</summary>
    public void Check(PeerLinks links, MonotonicTime now)
    {
        if (Peer.Id.IsNone)
        {
            return;
        }

        if (links.MissesOf(Peer.Id) > 0)
        {
            OnCutOff();
            links.Query(Peer.Id);
            return;
        }

        _answeredAt = MonotonicTime.Max(_answeredAt, links.AnsweredAt(Peer.Id));
        links.Watch(Peer.Id, _answeredAt);
        if (!IsBehind && !_mayKnowMore)
        {
            ResetAttempts();
        }
        else if (now >= _nextAttempt)
        {
            _nextAttempt = now + (TimeSpan.Min(links.Interval, TimeSpan.FromDays(1)) * (1 << _attempts));
            _attempts = Math.Min(_attempts + 1, Doublings);
            SendFloors();
            group.Effects.Send(Peer, new FloorsRequest(group.Peers.Group));
            links.Query(Peer.Id);
        }
    }

    /// <summary>Sends a digest with the floors that it has yet to show.</summary>
    public void SendFloors()
    {
        if (group.Peers.View.Contains(Peer.Id) && !Peer.Id.IsNone)
        {
            group.Effects.Send(Peer, exchange.Write(wantsReply: true, log => Lacks(log, log.Window.Floor)));
        }
    }

    /// <summary>Sends the last rumors of this node if it lacks older ones, as this node leaves before the next
    /// check.</summary>
    public void HandOver(OriginLog own, MonotonicTime now)
    {
        if (!IsBehind || group.Peers.Find(Peer.Id) is not (>= 0 and int member))
        {
            return;
        }

        List<RunPart> rumors = [];
        for (ulong s = own.Window.Top; s > own.Shown[ring] && rumors.Count < ProtocolLimits.SequencesPerPull; s--)
        {
            if (own.Find(s) is not { } rumor)
            {
                break;
            }

            rumors.Add(rumor);
        }

        rumors.Reverse();
        group.Effects.SendRepair(member, rumors, now);
    }

    /// <summary>Forgets the member.</summary>
    public void Stop()
    {
        Peer = default;
        IsBehind = false;
    }

    private void ResetAttempts() => (_attempts, _nextAttempt) = (0, default);
}
