using NodeGroups.Protocol;

namespace NodeGroups.Simulation.Spread;

/// <summary>
/// The membership of the simulated group in a gossip simulation (<see cref="EngineTrial"/>), in which all nodes have
/// the same view. It also holds the trial's random number generator.
/// </summary>
internal sealed class EngineGroup(SpreadOptions options)
{
    public static readonly GroupName Name = "spread";
    private TargetDraw _draw = new(options.Nodes, 16);
    private RandomState _random;
    private ulong _idHigh;

    public ref RandomState Random => ref _random;
    public RingOrders Rings { get; } = new(options.Nodes);

    /// <summary>Gets the number of members: all nodes, or the live ones once the dead are removed.</summary>
    public int MemberCount { get; private set; } = options.Nodes;

    /// <summary>Gets the group's fan-out for the current number of members.</summary>
    public int Fanout { get; private set; }

    public void Reset(ulong trial)
    {
        _random = new RandomState(options.Seed, trial);
        _idHigh = _random.Next() | 1;
        Rings.Reset(_random.Next());
        SetMembers(options.Nodes);
    }

    public NodeId IdOf(int node) => new(_idHigh, (ulong)node + 1);

    /// <summary>Returns the index of a member; −1 if the node is not a member.</summary>
    public int IndexOf(NodeId id) =>
        id.High == _idHigh && id.Low - 1 < (ulong)MemberCount ? (int)(id.Low - 1) : -1;

    /// <summary>Draws distinct peers of a node.</summary>
    public ReadOnlySpan<uint> DrawPeers(int node, int count) =>
        _draw.Next((uint)node, Math.Min(count, MemberCount - 1), ref _random);

    /// <summary>Creates the view with which a trial starts, with all nodes as joined.</summary>
    public GroupViewChange CreateFirstView()
    {
        GroupView view = ViewOf(0, options.Nodes);
        return new GroupViewChange(view, view.Members, [], []);
    }

    /// <summary>Removes the dead nodes from the view.</summary>
    public GroupViewChange RemoveDead()
    {
        GroupView before = ViewOf(0, options.Nodes);
        SetMembers(options.Live);
        Rings.Shrink(options.Live);
        return new GroupViewChange(ViewOf(1, options.Live), [], [], [.. before.Members.Skip(options.Live)]);
    }

    private void SetMembers(int count)
    {
        if (count != MemberCount)
        {
            _draw = new TargetDraw(count, 16);
        }

        _draw.Reset();
        MemberCount = count;
        double dead = count == options.Nodes ? options.Crash : 0;
        Fanout = (options.Fanout ?? GroupGossipOptions.Default.Fanout).For(count, options.Loss, dead);
    }

    private GroupView ViewOf(ulong version, int members)
    {
        NodeAddress address = new("spread", 1);
        return new GroupView(
            Name,
            version,
            [.. Enumerable.Range(0, members)
                .Select(node => new Member(IdOf(node), "", address, MemberStatus.Alive, 0, [Name]))]);
    }
}
