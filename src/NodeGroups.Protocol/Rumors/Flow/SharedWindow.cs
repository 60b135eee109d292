using System.Runtime.InteropServices;
using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Limits what this node has under way to each member, in all groups together.</summary>
/// <remarks>
/// Each group has a window of its own, and lets at least one rumor pass. Across a thin link, a few dozen groups would
/// queue minutes of copies before the first receipt is late, and in the queues of forwarders, which this node cannot see.
/// So a member may owe receipts only for as many bytes as it has lately confirmed.
/// <para>The group in which it owes most is left out. That has its own window, and one stream must not stop all other
/// groups.</para>
/// </remarks>
internal sealed class SharedWindow(RecentPeers heard)
{
    /// <summary>What a member may owe before it has confirmed anything: two seconds of its part of 1 Mbit/s among fifteen.</summary>
    private const int SmallestBytes = 16 * 1024;

    private static readonly TimeSpan s_rateMemory = TimeSpan.FromSeconds(2);

    /// <summary>A sum takes a look at each member of each group. Without a further request, it can only have become
    /// smaller.</summary>
    private static readonly TimeSpan s_sumAge = TimeSpan.FromMilliseconds(1);

    private readonly HashSet<GroupPeers> _streams = [];
    private readonly Dictionary<NodeId, RecentBytes> _confirmed = [];
    private readonly Dictionary<NodeId, Debt> _debts = [];
    private MonotonicTime? _summedAt;

    /// <summary>Gets for how long a member may be behind a full link without being heard.</summary>
    public static TimeSpan LongestPause { get; } = TimeSpan.FromSeconds(5);

    /// <summary>Records that a group has requested receipts.</summary>
    public void OnRequested(GroupPeers group)
    {
        _streams.Add(group);
        _summedAt = null;
    }

    public void OnConfirmed(NodeId member, long bytes, MonotonicTime now)
    {
        if (_streams.Count > 1)
        {
            ref RecentBytes confirmed = ref CollectionsMarshal.GetValueRefOrAddDefault(_confirmed, member, out bool isKnown);
            if (!isKnown)
            {
                confirmed = new RecentBytes(s_rateMemory);
            }

            confirmed.Add(bytes, now - MonotonicTime.Zero);
        }
    }

    /// <summary>Forgets a group whose stream has ended.</summary>
    public void Remove(GroupPeers group) => _streams.Remove(group);

    /// <summary>Returns whether several members of a group owe too much. A single one may be sick itself.</summary>
    /// <param name="members">The members.</param>
    /// <param name="allowed">The multiple of the usual limit.</param>
    /// <param name="now">The time.</param>
    public bool IsFull(GossipMembers members, double allowed, MonotonicTime now)
    {
        if (_streams.Count < 2)
        {
            return false;
        }

        SumDebts(now);
        int overdrawn = 0;
        for (int member = 0; member < members.Count && overdrawn < 2; member++)
        {
            NodeId id = members[member].Id;
            if (!_debts.TryGetValue(id, out Debt debt) || debt.Bytes - debt.Largest < allowed * FindLimit(id, now))
            {
                continue;
            }

            if (MayBeBehindLink(id, debt.Standstill, debt.CanConfirm, members.IsSuspected(member), now))
            {
                overdrawn++;
            }
        }

        return overdrawn > 1;
    }

    /// <summary>Returns whether a member may be at work on its debt. Behind a full link it is often suspected, but it is
    /// still heard. Version 0.1 is heard, too, and confirms nothing.</summary>
    /// <param name="member">The member.</param>
    /// <param name="standstill">For how long it has confirmed nothing.</param>
    /// <param name="canConfirm">Whether it is known to send receipts.</param>
    /// <param name="isSuspected">Whether membership suspects it.</param>
    /// <param name="now">The time.</param>
    public bool MayBeBehindLink(NodeId member, TimeSpan standstill, bool canConfirm, bool isSuspected, MonotonicTime now) =>
        (canConfirm && heard.Contains(member, LongestPause, now)) || (standstill < LongestPause && !isSuspected);

    private double FindLimit(NodeId member, MonotonicTime now) =>
        Math.Max(SmallestBytes, _confirmed.TryGetValue(member, out RecentBytes confirmed) ? confirmed.SumAt(now - MonotonicTime.Zero) : 0);

    private void SumDebts(MonotonicTime now)
    {
        if (now - _summedAt < s_sumAge)
        {
            return;
        }

        _summedAt = now;
        _debts.Clear();
        foreach (GroupPeers group in _streams)
        {
            AddDebts(group.Members, now);
        }

        foreach (NodeId member in _confirmed.Keys)
        {
            if (FindLimit(member, now) <= SmallestBytes && !_debts.ContainsKey(member))
            {
                _confirmed.Remove(member);
            }
        }
    }

    private void AddDebts(GossipMembers members, MonotonicTime now)
    {
        for (int member = 0; member < members.Count; member++)
        {
            ref StreamPeer peer = ref members.StreamOf(member);
            if (peer.OwedBytes == 0)
            {
                continue;
            }

            TimeSpan standstill = now - peer.AdvancedAt;
            long bytes = peer.IsAwaited && standstill < MemberReceipts.LongestWait ? peer.OwedBytes : 0;
            ref Debt debt = ref CollectionsMarshal.GetValueRefOrAddDefault(_debts, members[member].Id, out _);
            debt = new Debt(
                debt.Bytes + bytes,
                Math.Max(debt.Largest, bytes),
                TimeSpan.Max(debt.Standstill, standstill),
                debt.CanConfirm || peer.KnowsStreams);
        }
    }

    /// <summary>What a member has not confirmed.</summary>
    /// <param name="Bytes">The bytes in all groups.</param>
    /// <param name="Largest">The most in one group.</param>
    /// <param name="Standstill">The longest time for which it has confirmed nothing in a group.</param>
    /// <param name="CanConfirm">Whether it is known to send receipts.</param>
    private readonly record struct Debt(long Bytes, long Largest, TimeSpan Standstill, bool CanConfirm);
}
