using NodeGroups.Protocol.Groups;
using NodeGroups.Protocol.Membership;

namespace NodeGroups.Protocol;

/// <summary>Changes this node's groups on command, and their views as members come and go.</summary>
/// <remarks>Views of many members are built at most once in 5 ms, and in 50 µs for each member, so that a storm of
/// joins or tags costs few of them. A member's record is in the view of each of its groups. So among many groups, views
/// that have only a newer record wait in the same way, and joining them does not rebuild each view each time.</remarks>
internal sealed class GroupViews(
    MachineSettings settings,
    MembershipEngine membership,
    GossipEngine gossip,
    NodeCounters counters,
    IEffects effects)
{
    private const int PromptLimit = 32;
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan s_intervalPerMember = TimeSpan.FromMicroseconds(50);
    private static readonly TimeSpan s_intervalPerGroup = TimeSpan.FromMicroseconds(200);
    private readonly GroupTable _groups = new(settings.Id, settings.AllOptions);
    private long _seenChanges = -1;
    private MonotonicTime _next;
    private bool _hasChanged;

    /// <summary>When views may next take newer records.</summary>
    private MonotonicTime _nextRenewal;
    private bool _isRenewalDue;

    /// <summary>Gets when <see cref="Update"/> is due.</summary>
    public MonotonicTime Next => MonotonicTime.Min(
        _seenChanges == membership.Table.Changes ? MonotonicTime.Never : _next, _isRenewalDue ? _nextRenewal : MonotonicTime.Never);

    /// <summary>Gets a view, or null if this node does not know the group.</summary>
    public GroupView? Find(GroupName group) => _groups.Find(group);

    public bool IsDefined(GroupName group) => _groups.IsDefined(group);

    /// <summary>Carries out a command about groups.</summary>
    public void Execute(NodeCommand command, MonotonicTime now)
    {
        bool isRecordChanged = false;
        switch (command)
        {
            case JoinGroup join when _groups.IsFull(join.Group):
                Refuse(join.Group);
                return;
            case DefineGroup define when _groups.IsFull(define.Group):
                Refuse(define.Group);
                return;
            case JoinGroup join when !join.Group.IsReserved:
                isRecordChanged = _groups.Join(join.Group, join.Options);
                gossip.Configure(join.Group, join.Options, now);
                break;
            case LeaveGroup leave when _groups.Leave(leave.Group, defined: false):
                isRecordChanged = true;
                gossip.RemoveGroup(leave.Group, now);
                break;
            case DefineGroup define when !define.Group.IsReserved:
                isRecordChanged = _groups.Define(define);
                gossip.Configure(define.Group, define.Options, now);
                break;
            case UndefineGroup undefine when _groups.Leave(undefine.Group, defined: true):
                gossip.RemoveGroup(undefine.Group, now);
                break;
            case ConfigureGroup configure when _groups.Configure(configure.Group, configure.Options):
                gossip.Configure(configure.Group, configure.Options, now);
                break;
            case SetTags set:
                foreach (MemberTags tagged in set.Members)
                {
                    membership.Table.SetTags(tagged.Member, tagged.Tags);
                }

                break;
        }

        _hasChanged = true;
        if (isRecordChanged)
        {
            membership.SetGroups(_groups.Joined);
        }
    }

    /// <summary>Builds and reports the views that have changed.</summary>
    /// <param name="isAwaited">Whether a large view may not wait for the interval.</param>
    /// <param name="now">The time.</param>
    public void Update(bool isAwaited, MonotonicTime now)
    {
        _hasChanged |= _isRenewalDue && now >= _nextRenewal;
        bool isPrompt = isAwaited || _hasChanged || membership.Table.PresentCount <= PromptLimit;
        if ((_seenChanges == membership.Table.Changes && !_hasChanged) || (!isPrompt && now < _next))
        {
            return;
        }

        _next = now + TimeSpan.Max(s_interval, s_intervalPerMember * membership.Table.PresentCount);
        _seenChanges = membership.Table.Changes;
        _hasChanged = false;
        _isRenewalDue = _groups.Count > PromptLimit && now < _nextRenewal;
        _nextRenewal = _isRenewalDue ? _nextRenewal : now + (s_intervalPerGroup * _groups.Count);
        foreach (GroupViewChange change in _groups.Rebuild(membership.Table, renewsRecords: !_isRenewalDue))
        {
            if (_groups.TakesPart(change.Group))
            {
                gossip.SetView(change, _groups.OptionsOf(change.Group), now);
            }

            effects.ViewChanged(change);
        }
    }

    private void Refuse(GroupName group)
    {
        counters.MessagesDropped++;
        effects.Notify(new ProtocolNotice(
            ProtocolNoticeKind.MessageDropped,
            null,
            $"Group {group} was not joined or defined, because there are too many groups."));
    }
}
