using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Tracks the nodes that may still send messages: all members, including those that are shutting down, and
/// nodes that have left but are still connected. Channels and the distributed cache use this wider view. The node's
/// loop writes it, and any thread may read it.</summary>
internal sealed class RunningNodes
{
    private readonly GroupState _state = new(GroupName.All, new GroupOptions());
    private readonly List<Member> _finishing = [];
    private GroupView _members = new(GroupName.All, 0, []);

    public GroupView View => _state.View;

    public ViewWatcher Watch() => _state.Watch();

    /// <summary>Follows the machine's view of the group <c>all</c>.</summary>
    public void OnViewChanged(GroupViewChange change, NodeMachine machine)
    {
        _members = change.Current;
        _finishing.AddRange(change.Left);
        RemoveFinished(machine);
        Publish(change.Failed);
    }

    public void OnConnectionChanged(NodeMachine machine)
    {
        if (RemoveFinished(machine) > 0)
        {
            Publish(failed: []);
        }
    }

    /// <inheritdoc cref="GroupState.End"/>
    public void End() => _state.End();

    /// <summary>Removes the departed nodes that have finished. A host that loses power closes no connection, so a node
    /// also counts as finished once another member has its address.</summary>
    private int RemoveFinished(NodeMachine machine) => _finishing.RemoveAll(
        left => !machine.IsFinishing(left.Id) || _members.Members.Any(member => member.Address == left.Address));

    private void Publish(IReadOnlyList<Member> failed)
    {
        Member[] nodes = [.. _members.AsSpan(), .. _finishing];
        if (_finishing.Count > 0)
        {
            Array.Sort(nodes, static (one, other) => one.Id.CompareTo(other.Id));
        }

        _state.Publish(new GroupView(GroupName.All, View.Version + 1, nodes), failed, known: true);
    }
}
