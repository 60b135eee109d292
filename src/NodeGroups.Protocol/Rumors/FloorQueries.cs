using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Finds out, when this node joins a group, how far each origin has counted. Earlier rumors are history, whose
/// loss does not count. From then on, an origin that this node has not heard of counts from 1.</summary>
/// <remarks>
/// The answer of a member that knows all starts settles it. In a new group there is no such member: there it is enough
/// that all members have answered, or all that were asked in a late attempt. Released nodes do not answer. Until it is
/// settled, the first contact with an origin is its start.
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
    private NodeId[] _asked = [];
    private int _attempts;

    /// <summary>Gets when <see cref="Ask"/> is due.</summary>
    public MonotonicTime Next { get; private set; } = MonotonicTime.Never;

    /// <summary>Starts to ask, unless the starts are known or an attempt is scheduled.</summary>
    public void Start(MonotonicTime now)
    {
        if (!group.Store.AreStartsKnown && Next.IsNever && group.Peers.IsMember)
        {
            _attempts = Math.Min(_attempts, AttemptsBeforeTrust);
            Next = now;
        }
    }

    /// <summary>Makes an attempt.</summary>
    public void Ask(MonotonicTime now)
    {
        if (_attempts >= AttemptsBeforeTrust && _asked.Length > 0 && _asked.All(_answered.Contains))
        {
            Settle();
            return;
        }

        List<int> members = partners.DrawSeveral(_attempts == 0 ? 1 : Asked);
        members.ForEach(member => group.Effects.Send(member, new FloorsRequest(group.Peers.Group)));
        _asked = [.. members.Select(member => group.Peers.Members[member].Id)];
        Next = _attempts < AttemptsLimit && members.Count > 0
            ? now + (group.Delays.RepairInterval * (1 << _attempts++))
            : MonotonicTime.Never;
    }

    /// <summary>Records an answer whose floors have been applied.</summary>
    public void OnAnswer(NodeId from, bool isComplete)
    {
        if (group.Store.AreStartsKnown)
        {
            return;
        }

        _answered.Add(from);
        if (isComplete || group.Peers.View.Members.All(one => one.Id == group.Peers.Self || _answered.Contains(one.Id)))
        {
            Settle();
        }
    }

    /// <summary>Stops to ask.</summary>
    public void Stop()
    {
        _answered.Clear();
        (_asked, _attempts, Next) = ([], 0, MonotonicTime.Never);
    }

    private void Settle()
    {
        Stop();
        group.Store.AreStartsKnown = true;
    }
}
