using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Delays this node's departure from a group until the members have acknowledged the rumors that it has
/// published. Other members do not keep a rumor until every member has it; only its origin does.</summary>
/// <remarks>No fixed timeout suits every size and link, so the wait lasts as long as members make progress.</remarks>
internal sealed class FinalAcks(
    GroupScope group, UnackedSteps steps, RetainedPayloads payloads, UnlistedJoiners joiners)
{
    private static readonly TimeSpan s_stallTimeout = TimeSpan.FromSeconds(4);

    private readonly List<long> _tokens = [];

    /// <summary>The last rumor published before the wait. Later rumors do not extend the wait, because they may never
    /// end.</summary>
    private ulong _last;
    private MonotonicTime _end;
    private bool _isFinal;

    /// <summary>Gets when <see cref="Check"/> is due even if nothing arrives.</summary>
    public MonotonicTime Next { get; private set; } = MonotonicTime.Never;

    /// <inheritdoc cref="AwaitAcks"/>
    public void Await(AwaitAcks command, MonotonicTime now)
    {
        group.Store.Expire(now);
        _tokens.Add(command.Token);
        _isFinal = command.IsFinal;
        _last = group.Store.Published;
        _end = now + s_stallTimeout;
        Check(now);
    }

    /// <summary>Ends the wait if no member needs this node any more, or none advances.</summary>
    public void Check(MonotonicTime now)
    {
        if (_tokens.Count == 0)
        {
            return;
        }

        ulong awaited = _isFinal ? group.Store.Published : _last;
        bool isAcked = steps.CheckAcked(awaited, now) && !payloads.HasUnsentChunks(awaited, now);
        isAcked &= !ReviewMembers();
        bool isFetched = group.Node.Settings.AwaitsReceipts && now < payloads.FindNeededUntil(_last);
        if (isFetched || joiners.AreAwaited(now) || (now < _end && !isAcked))
        {
            Next = now + group.Settings.RepairInterval;
        }
        else
        {
            End(isAcked ? default : new RumorId(group.Peers.Group, group.Peers.Self, group.Store.Published));
        }
    }

    /// <summary>Ends the wait.</summary>
    /// <param name="unacked">The last rumor, if members still lack some.</param>
    public void End(RumorId unacked = default)
    {
        _tokens.ForEach(token => group.Node.Effects.Published(token, unacked));
        _tokens.Clear();
        Next = MonotonicTime.Never;
    }

    /// <summary>Extends the wait for members that make progress.</summary>
    /// <returns>Whether a member lacks rumors that no member has acknowledged. Silent members must then be awaited,
    /// too: behind a slow upload, all members seem silent, and may be suspected.</returns>
    private bool ReviewMembers()
    {
        if (group.Store.FindOrigin(group.Peers.Self) is not { RetainedCount: > 0 })
        {
            return false;
        }

        GossipMembers members = group.Peers.Members;
        bool isLacked = false;
        bool isCopied = false;
        for (int member = 0; member < members.Count; member++)
        {
            ref MemberFlowState peer = ref members.StreamOf(member);
            isCopied |= peer.HighestAck >= _last;
            if (peer.Acked < _last)
            {
                isLacked = true;
                _end = MonotonicTime.Max(_end, peer.AdvancedAt + s_stallTimeout);
            }
        }

        return isLacked && !isCopied;
    }
}
