namespace NodeGroups.Protocol.Membership;

/// <summary>Tracks the peers with an open connection, and picks random peers for probes and gossip so that few new
/// connections are needed.</summary>
/// <remarks>It also remembers current members whose connection has closed.</remarks>
internal sealed class ConnectedPeers
{
    /// <summary>The maximum number of peers stored.</summary>
    public const int Limit = ProtocolLimits.Members;

    private const int Unconnected = -1;

    /// <summary>With fewer connections than this, peers are drawn from all neighbours, too.</summary>
    public const int EnoughConnections = 8;

    /// <summary>The number of draws during which a pending dial prevents further dials.</summary>
    private const int OpeningDraws = 16;

    private readonly List<NodeId> _ids = [];
    private readonly Dictionary<NodeId, int> _indexes = [];
    private NodeId _opening;
    private int _openingDraws;

    public int Count => _ids.Count;

    /// <summary>The number of peers that are or were connected.</summary>
    public int MetCount => _indexes.Count;

    /// <summary>The connected peers, in no order.</summary>
    public IReadOnlyList<NodeId> Ids => _ids;

    /// <summary>The recently probed peers, which draws prefer in a large cluster.</summary>
    public RecentlyProbedPeers RecentlyProbed { get; } = new();

    public bool IsConnected(NodeId id) => _indexes.GetValueOrDefault(id, Unconnected) != Unconnected;

    /// <summary>Returns whether a connection is or was open.</summary>
    public bool HasMet(NodeId id) => _indexes.ContainsKey(id);

    /// <summary>Handles what the transport noticed about a peer.</summary>
    public void OnSignal(NodeId id, PeerSignal signal)
    {
        EndOpening(id);
        if (signal != PeerSignal.Connected)
        {
            if (Disconnect(id))
            {
                _indexes[id] = Unconnected;
            }
        }
        else if (!id.IsNone && _indexes.GetValueOrDefault(id, Unconnected) == Unconnected
            && (_indexes.Count < Limit || _indexes.ContainsKey(id)))
        {
            _indexes[id] = _ids.Count;
            _ids.Add(id);
        }
    }

    /// <summary>Removes a member that is gone.</summary>
    public void Forget(NodeId id)
    {
        EndOpening(id);
        Disconnect(id);
        _indexes.Remove(id);
        RecentlyProbed.Remove(id);
    }

    /// <summary>Draws distinct members from <see cref="RecentlyProbed"/> if it has enough peers, else from the
    /// connected peers if there are enough, and otherwise from the neighbours.</summary>
    /// <param name="count">The number of members.</param>
    /// <param name="table">All members.</param>
    /// <param name="self">This node, which is not drawn.</param>
    /// <param name="except">Another node that is not drawn.</param>
    /// <param name="random">The generator.</param>
    public List<Member> Draw(int count, MemberTable table, NodeId self, NodeId except, DeterministicRandom random)
    {
        List<Member> drawn = [];
        if (RecentlyProbed.AreEnough)
        {
            drawn = RecentlyProbed.Draw(count, table, except, random);
        }
        else if (_ids.Count >= EnoughConnections)
        {
            AddConnected(drawn, count, table, self, except, random);
        }

        return drawn.Count > 0 ? drawn : table.Draw(count, self, except, random);
    }

    /// <summary>Draws distinct members from <see cref="RecentlyProbed"/> if it has enough peers, and otherwise from the
    /// connected peers, however few. Neighbours are drawn only if that finds no member.</summary>
    public List<Member> DrawWithoutDial(
        int count, MemberTable table, NodeId self, NodeId except, DeterministicRandom random)
    {
        List<Member> drawn = [];
        if (!RecentlyProbed.AreEnough)
        {
            AddConnected(drawn, count, table, self, except, random);
        }

        return drawn.Count > 0 ? drawn : Draw(count, table, self, except, random);
    }

    /// <summary>Draws the receivers of member updates: connected members, plus one arbitrary neighbour while few are
    /// connected.</summary>
    /// <remarks>
    /// With a few random connections per node, updates spread as fast as if any member could be chosen. The connections
    /// are opened one at a time. When many nodes start together, connecting is slow, especially with encryption, and
    /// each further message would otherwise start another dial.
    /// </remarks>
    /// <param name="count">The largest number of members.</param>
    /// <param name="allowsDial">Whether to draw one arbitrary neighbour even if enough peers are connected. This keeps
    /// the connected peers from forming isolated sets.</param>
    /// <param name="table">All members.</param>
    /// <param name="self">This node, which is not drawn.</param>
    /// <param name="random">The generator.</param>
    public List<Member> DrawReceivers(
        int count, bool allowsDial, MemberTable table, NodeId self, DeterministicRandom random)
    {
        List<Member> drawn = [];
        if (_ids.Count < EnoughConnections && _openingDraws > 0)
        {
            _openingDraws--;
        }
        else if (allowsDial || _ids.Count < EnoughConnections)
        {
            drawn = table.Draw(1, self, self, random);
            _opening = drawn.Count > 0 ? drawn[0].Id : NodeId.None;
            _openingDraws = IsConnected(_opening) ? 0 : OpeningDraws;
        }

        AddConnected(drawn, count, table, self, self, random);

        // It is possible that no connected peer is a known member yet. An empty result would mean that this node is
        // alone.
        return drawn.Count > 0 ? drawn : table.Draw(count, self, self, random);
    }

    /// <summary>Draws a peer from <see cref="RecentlyProbed"/> if it has enough peers, or else a connected peer.
    /// Returns <see cref="NodeId.None"/> if no peer is connected.</summary>
    public NodeId Draw(DeterministicRandom random) => RecentlyProbed.AreEnough ? RecentlyProbed.Draw(random)
        : _ids.Count == 0 ? NodeId.None
        : _ids[random.NextInt32(_ids.Count)];

    /// <summary>Adds distinct connected members until there are enough, or the draws find no more.</summary>
    private void AddConnected(
        List<Member> drawn, int count, MemberTable table, NodeId self, NodeId except, DeterministicRandom random)
    {
        for (int tries = 0; _ids.Count > 0 && drawn.Count < count && tries < 4 * count; tries++)
        {
            NodeId id = _ids[random.NextInt32(_ids.Count)];
            if (id != self && id != except && table.Find(id) is { IsPresent: true } member
                && !drawn.Exists(one => one.Id == id))
            {
                drawn.Add(member);
            }
        }
    }

    private void EndOpening(NodeId id) => _openingDraws = id == _opening ? 0 : _openingDraws;

    private bool Disconnect(NodeId id)
    {
        int index = _indexes.GetValueOrDefault(id, Unconnected);
        if (index == Unconnected)
        {
            return false;
        }

        NodeId last = _ids[^1];
        _ids[index] = last;
        _indexes[last] = index;
        _ids.RemoveAt(_ids.Count - 1);
        return true;
    }
}
