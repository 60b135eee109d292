using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Records the latest membership changes, such as joins and failures, and which failed members have not been
/// replaced. Thread-safe.</summary>
/// <remarks>The node's loop writes the history, so updates must be fast. They search only the members that recently
/// went missing or joined.</remarks>
/// <param name="time">The node's clock.</param>
/// <param name="detectionTime">How long it can take to notice that a member has ended.</param>
internal sealed class MemberHistory(TimeProvider time, TimeSpan detectionTime)
{
    private const int ChangeLimit = 200;

    /// <summary>How long a member that was declared dead is assumed to be possibly running, but stalled or partitioned.
    /// Without a limit, a crashed host would count forever.</summary>
    private static readonly TimeSpan s_recentLossRetention = TimeSpan.FromMinutes(5);

    private readonly Lock _lock = new();
    private readonly Queue<Change> _changes = new();
    private long _changeCount;
    private bool _hasJoined;
    private readonly Dictionary<NodeId, long> _since = [];
    private readonly MemberVacancies _vacancies = new(time, detectionTime);

    /// <summary>Gets whether this node has ever had another member.</summary>
    public bool HasHadMember
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    /// <summary>Gets the latest changes, the newest first.</summary>
    public IReadOnlyList<MemberChange> Changes
    {
        get
        {
            lock (_lock)
            {
                return
                [
                    .. _changes.Reverse().Select((change, index) => new MemberChange(
                        _changeCount - index,
                        change.Kind,
                        change.Member.Id,
                        change.Member.Name,
                        change.Member.Address,
                        time.GetElapsedTime(change.At),
                        change.Cause)),
                ];
            }
        }
    }

    /// <summary>Gets the failed members without a successor, the oldest first.</summary>
    public IReadOnlyList<MemberLoss> Losses
    {
        get
        {
            lock (_lock)
            {
                return _vacancies.Losses;
            }
        }
    }

    /// <summary>Gets the failed members that may still be running.</summary>
    public IEnumerable<Member> RecentLosses =>
        Losses.Where(loss => time.GetElapsedTime(loss.At) < s_recentLossRetention).Select(static loss => loss.Member);

    /// <summary>Returns since when a present member has had its status; null if it is unknown.</summary>
    public TimeSpan? TimeInStatusOf(NodeId member)
    {
        lock (_lock)
        {
            return _since.TryGetValue(member, out long at) ? time.GetElapsedTime(at) : null;
        }
    }

    /// <summary>Returns whether the latest changes include a member's graceful shutdown.</summary>
    public bool HasLeft(NodeId member)
    {
        lock (_lock)
        {
            return _changes.Any(change => change.Kind == MemberChangeKind.Left && change.Member.Id == member);
        }
    }

    /// <summary>Records a notice if it is about a member.</summary>
    /// <returns>False if the notice reports the suspicion or death of a member that this node does not list as
    /// present.</returns>
    public bool Record(ProtocolNotice notice)
    {
        if (notice.Member is not { } member)
        {
            return true;
        }

        lock (_lock)
        {
            long since = _since.GetValueOrDefault(member.Id);
            switch (notice.Kind)
            {
                case ProtocolNoticeKind.MemberSuspected or ProtocolNoticeKind.MemberDied
                    when !_since.ContainsKey(member.Id):
                    return false;
                case ProtocolNoticeKind.Joined or ProtocolNoticeKind.Began or ProtocolNoticeKind.StartedAlone:
                    _hasJoined = true;
                    break;
                case ProtocolNoticeKind.MemberJoined:
                    _since[member.Id] = time.GetTimestamp();
                    _vacancies.OnJoined(member);
                    HasHadMember = true;

                    // Until this node has joined, it only finds members that were there before.
                    if (_hasJoined)
                    {
                        AddChange(MemberChangeKind.Joined, member);
                    }

                    break;
                case ProtocolNoticeKind.MemberSuspected:
                    _since[member.Id] = time.GetTimestamp();
                    _vacancies.OnSilent(member, since);
                    AddChange(MemberChangeKind.Suspected, member);
                    break;
                case ProtocolNoticeKind.MemberRefuted:
                    _since[member.Id] = time.GetTimestamp();
                    _vacancies.OnReturned(member);
                    AddChange(MemberChangeKind.Returned, member);
                    break;
                case ProtocolNoticeKind.MemberDied:
                    _since.Remove(member.Id);
                    _vacancies.OnFailed(member, since, notice.Detail);
                    AddChange(MemberChangeKind.Failed, member, notice.Detail);
                    break;
                case ProtocolNoticeKind.MemberLeft when _since.Remove(member.Id):
                    _vacancies.OnLeft(member);
                    AddChange(MemberChangeKind.Left, member);
                    break;
            }

            return true;
        }
    }

    private void AddChange(MemberChangeKind kind, Member member, string cause = "")
    {
        if (_changes.Count == ChangeLimit)
        {
            _changes.Dequeue();
        }

        _changeCount++;
        _changes.Enqueue(new Change(kind, member, time.GetTimestamp(), cause));
    }

    private readonly record struct Change(MemberChangeKind Kind, Member Member, long At, string Cause);
}
