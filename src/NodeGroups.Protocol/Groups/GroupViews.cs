using NodeGroups.Protocol.Groups;
using NodeGroups.Protocol.Membership;

namespace NodeGroups.Protocol;

/// <summary>Executes the commands that join, leave and define groups, and rebuilds and reports the groups' views when
/// members change.</summary>
/// <remarks>
/// <para>A storm of joins or tags would rebuild the views for every change. Above 32 members, such changes therefore
/// rebuild the views at most every 5 ms, or every 50 µs per member if that is longer (50 ms for 1,000 members).</para>
/// <para>When a member joins a group, its record changes, and all its other groups would get a new view, too. Above 32
/// groups, such views, which differ only in the version of a record, are also throttled.</para>
/// </remarks>
internal sealed class GroupViews(
    MachineSettings settings,
    MembershipEngine membership,
    GossipEngine gossip,
    NodeCounters counters,
    IEffects effects)
{
    private const int ThrottleThreshold = 32;
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan s_intervalPerMember = TimeSpan.FromMicroseconds(50);
    private static readonly TimeSpan s_intervalPerGroup = TimeSpan.FromMicroseconds(200);
    private readonly GroupTable _groups = new(settings.Id, settings.AllOptions);
    private long _seenChanges = -1;
    private MonotonicTime _next;
    private bool _hasChanged;

    /// <summary>When views may next be rebuilt merely for newer member records.</summary>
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
            membership.SetGroups(_groups.Joined, (command as JoinGroup)?.Group);
        }
    }

    /// <summary>Builds and reports the views that have changed.</summary>
    /// <param name="isAwaited">Whether to rebuild at once, even in a large cluster.</param>
    /// <param name="now">The time.</param>
    public void Update(bool isAwaited, MonotonicTime now)
    {
        _hasChanged |= _isRenewalDue && now >= _nextRenewal;
        bool isImmediate = isAwaited || _hasChanged || membership.Table.PresentCount <= ThrottleThreshold;
        if ((_seenChanges == membership.Table.Changes && !_hasChanged) || (!isImmediate && now < _next))
        {
            return;
        }

        _next = now + TimeSpan.Max(s_interval, s_intervalPerMember * membership.Table.PresentCount);
        _seenChanges = membership.Table.Changes;
        _hasChanged = false;
        _isRenewalDue = _groups.Count > ThrottleThreshold && now < _nextRenewal;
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
