using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Finds out, when this node joins a group, how far each origin has counted. Earlier rumors are history, whose
/// loss does not count. From then on, an origin that this node has not heard of counts from 1.</summary>
/// <remarks>
/// The answer of a member that knows all starts settles it. In a new group there is no such member: there it is enough
/// that all members have answered, or all that were asked in a late attempt. Released nodes do not answer. Until it is
/// settled, the first contact with an origin is its start.
/// <para>
/// When two clusters merge, this node joins the other one, and asks again. It takes for a merge that several members,
/// a quarter of all, are new to it within a while. So it counts the history of a much smaller cluster as lost. A young
/// group can merge, too, because nodes that start together often find each other before the running ones.
/// </para>
/// </remarks>
internal sealed class FloorQueries(GroupScope group, RepairPartners partners)
{
    /// <summary>The number of members asked in each attempt after the first.</summary>
    private const int Asked = 3;

    /// <summary>So many attempts precede the trust in members that are joining too. If any member knows the starts,
    /// that has spread by then.</summary>
    private const int AttemptsBeforeTrust = 3;

    /// <summary>Attempts double their distance, and end after this number until the members change.</summary>
    private const int AttemptsLimit = 8;

    private readonly HashSet<NodeId> _answered = [];
    private bool _hasStarted;
    private GroupView _view = group.Peers.View;
    private (int Count, GroupView Before, MonotonicTime Until) _unseen = (0, group.Peers.View, default);
    private NodeId[] _asked = [];
    private int _attempts;

    /// <summary>Gets when <see cref="Ask"/> is due.</summary>
    public MonotonicTime Next { get; private set; } = MonotonicTime.Never;

    private bool IsMerging => group.Store.BeforeMerge is not null;

    /// <summary>Asks again after a merge, and stops to wait for answers if this node may be cut off.</summary>
    public void OnViewChanged(GroupViewChange change, MonotonicTime now)
    {
        if (now >= _unseen.Until)
        {
            _unseen = (0, _view, now + group.Settings.IdleRepairInterval);
        }

        // Short-lived members that come one after the other are no other cluster.
        _view = change.Current;
        int passed = change.Left.Count(member => !_unseen.Before.Contains(member.Id));
        int unseen = change.Joined.Count(member => !group.Peers.HasFailed(member.Id));
        _unseen.Count = Math.Max(0, _unseen.Count - passed) + unseen;
        IReadOnlyList<Member> members = change.Current.Members;
        if (group.Store.AreStartsKnown && _hasStarted)
        {
            bool isMerging = unseen > 0 && _unseen.Count > 1 && 4 * _unseen.Count >= members.Count;
            group.Store.AreStartsKnown = !isMerging;
            group.Store.BeforeMerge = isMerging ? _unseen.Before : null;
        }
        else if ((_answered.Count > 0 || IsMerging)
            && members.Any(static member => member.Status == MemberStatus.Suspect))
        {
            // Floors from after a cut would make history of what was lost in it.
            Settle();
        }
    }

    /// <summary>Starts to ask, unless the starts are known or an attempt is scheduled.</summary>
    public void Start(MonotonicTime now)
    {
        if (!group.Store.AreStartsKnown && Next.IsNever && group.Peers.IsMember)
        {
            _attempts = Math.Min(_attempts, AttemptsBeforeTrust);
            _hasStarted = true;
            Next = now;
        }
    }

    /// <summary>Makes an attempt.</summary>
    public void Ask(MonotonicTime now)
    {
        if (_attempts >= AttemptsBeforeTrust && _asked.Length > 0 && Array.TrueForAll(_asked, _answered.Contains))
        {
            Settle();
            return;
        }

        List<int> members = partners.DrawWithoutDial(_attempts == 0 ? 1 : Asked);
        members.ForEach(member => group.Effects.Send(member, new FloorsRequest(group.Peers.Group)));
        _asked = Array.ConvertAll([.. members], member => group.Peers.Members[member].Id);
        Next = _attempts < AttemptsLimit && members.Count > 0
            ? now + (group.Delays.RepairInterval * (1 << _attempts++))
            : MonotonicTime.Never;
    }

    /// <summary>Records an answer whose floors have been applied.</summary>
    public void OnAnswer(NodeId from, Floors floors)
    {
        if (group.Store.AreStartsKnown)
        {
            return;
        }

        _answered.Add(from);

        // A node that joins two clusters at once must hear from both. The answer may not count this node yet.
        bool speaksForAll = 4L * (floors.Members + 1L) > 3L * group.Peers.View.Members.Count;
        if ((floors.IsComplete && speaksForAll && !IsMerging)
            || group.Peers.View.Members.All(one => one.Id == group.Peers.Self || _answered.Contains(one.Id)))
        {
            Settle();
        }
    }

    /// <summary>Stops to ask.</summary>
    public void Stop()
    {
        _answered.Clear();
        group.Store.BeforeMerge = null;
        (_asked, _attempts, Next) = ([], 0, MonotonicTime.Never);
    }

    private void Settle()
    {
        Stop();
        group.Store.AreStartsKnown = true;
    }
}
