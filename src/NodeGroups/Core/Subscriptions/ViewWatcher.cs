using System.Diagnostics.CodeAnalysis;
using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Delivers a group's membership changes to one reader. A slow reader gets several changes merged into
/// one.</summary>
internal sealed class ViewWatcher(GroupState group, GroupView view) : Watcher<GroupViewChange>, IDisposable
{
    private readonly HashSet<NodeId> _failed = [];
    private GroupView _seen = new(group.Name, 0, []);
    private GroupView _latest = view;

    public void Offer(GroupView latest, IReadOnlyList<Member> failed)
    {
        using (Lock.EnterScope())
        {
            _latest = latest;
            foreach (Member member in failed)
            {
                _failed.Add(member.Id);
            }

            Signal();
        }
    }

    public void Dispose() => group.Unwatch(this);

    protected override bool TryTake([NotNullWhen(true)] out GroupViewChange? change)
    {
        change = null;
        if (ReferenceEquals(_seen, _latest)
            || (_seen.Version == _latest.Version && _latest.Members.Count == _seen.Members.Count))
        {
            return false;
        }

        List<Member> joined = [];
        List<Member> left = [];
        List<Member> failed = [];
        foreach ((Member? before, Member? after) in MemberDifference.Between(_seen.AsSpan(), _latest.AsSpan()))
        {
            if (before is null)
            {
                joined.Add(after!);
            }
            else if (after is null)
            {
                (_failed.Contains(before.Id) ? failed : left).Add(before);
            }
        }

        _failed.Clear();
        _seen = _latest;
        change = new GroupViewChange(_latest, [.. joined], [.. left], [.. failed]);
        return true;
    }
}
