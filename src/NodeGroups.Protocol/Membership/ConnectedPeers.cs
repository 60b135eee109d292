namespace NodeGroups.Protocol.Membership;

/// <summary>The peers with an open connection, as the transport reports them. A message to them needs no
/// dial.</summary>
/// <remarks>Remembers present members whose connection has closed, too.</remarks>
internal sealed class ConnectedPeers
{
    /// <summary>The maximum number of peers stored.</summary>
    public const int Limit = ProtocolLimits.Members;

    private const int Unconnected = -1;

    /// <summary>With fewer connections than this, peers are drawn from all neighbours, too.</summary>
    public const int Enough = 8;

    /// <summary>The number of draws for which a connection that neither opens nor fails prevents further
    /// ones.</summary>
    private const int OpeningDraws = 16;

    private readonly List<NodeId> _ids = [];
    private readonly Dictionary<NodeId, int> _places = [];
    private NodeId _opening;
    private int _openingDraws;

    /// <summary>The number of connected peers.</summary>
    public int Count => _ids.Count;

    /// <summary>The number of peers that are or were connected.</summary>
    public int MetCount => _places.Count;

    /// <summary>The connected peers, in no order.</summary>
    public IReadOnlyList<NodeId> Ids => _ids;

    /// <summary>The peers that draws prefer in a large cluster.</summary>
    public NearPeers Near { get; } = new();

    /// <summary>Returns whether a connection is open.</summary>
    public bool IsConnected(NodeId id) => _places.GetValueOrDefault(id, Unconnected) != Unconnected;

    /// <summary>Returns whether a connection is or was open.</summary>
    public bool HasMet(NodeId id) => _places.ContainsKey(id);

    /// <summary>Handles what the transport noticed about a peer.</summary>
    public void OnSignal(NodeId id, PeerSignal signal)
    {
        EndOpening(id);
        if (signal != PeerSignal.Connected)
        {
            if (Disconnect(id))
            {
                _places[id] = Unconnected;
            }
        }
        else if (!id.IsNone && _places.GetValueOrDefault(id, Unconnected) == Unconnected
            && (_places.Count < Limit || _places.ContainsKey(id)))
        {
            _places[id] = _ids.Count;
            _ids.Add(id);
        }
    }

    /// <summary>Removes a member that is gone.</summary>
    public void Forget(NodeId id)
    {
        EndOpening(id);
        Disconnect(id);
        _places.Remove(id);
        Near.Remove(id);
    }

    /// <summary>Draws distinct members: near or connected ones if there are enough, otherwise neighbours.</summary>
    /// <param name="count">The number of members.</param>
    /// <param name="table">All members.</param>
    /// <param name="self">This node, which is not drawn.</param>
    /// <param name="except">Another node that is not drawn.</param>
    /// <param name="random">The generator.</param>
    public List<Member> Draw(int count, MemberTable table, NodeId self, NodeId except, DeterministicRandom random)
    {
        List<Member> drawn = [];
        if (Near.AreEnough)
        {
            drawn = Near.Draw(count, table, except, random);
        }
        else if (_ids.Count >= Enough)
        {
            AddConnected(drawn, count, table, self, except, random);
        }

        return drawn.Count > 0 ? drawn : table.Draw(count, self, except, random);
    }

    /// <summary>Draws distinct members: near ones if there are enough, otherwise connected ones, however few. Only a
    /// node without any draws neighbours.</summary>
    public List<Member> DrawWithoutDial(
        int count, MemberTable table, NodeId self, NodeId except, DeterministicRandom random)
    {
        List<Member> drawn = [];
        if (!Near.AreEnough)
        {
            AddConnected(drawn, count, table, self, except, random);
        }

        return drawn.Count > 0 ? drawn : Draw(count, table, self, except, random);
    }

    /// <summary>Draws the receivers of a message with member changes: connected members, and any neighbour while few
    /// are connected.</summary>
    /// <remarks>
    /// A few random connections for each node make a graph on which changes spread as fast as with free choice. They
    /// open one after the other: when many nodes start together, connections are slow, above all encrypted ones, and
    /// each further message would open more.
    /// </remarks>
    /// <param name="count">The largest number of members.</param>
    /// <param name="isFree">Whether to draw any neighbour in any case, which keeps the graph connected.</param>
    /// <param name="table">All members.</param>
    /// <param name="self">This node, which is not drawn.</param>
    /// <param name="random">The generator.</param>
    public List<Member> DrawReceivers(
        int count, bool isFree, MemberTable table, NodeId self, DeterministicRandom random)
    {
        List<Member> drawn = [];
        if (_ids.Count < Enough && _openingDraws > 0)
        {
            _openingDraws--;
        }
        else if (isFree || _ids.Count < Enough)
        {
            drawn = table.Draw(1, self, self, random);
            _opening = drawn.Count > 0 ? drawn[0].Id : NodeId.None;
            _openingDraws = IsConnected(_opening) ? 0 : OpeningDraws;
        }

        AddConnected(drawn, count, table, self, self, random);

        // The connected peers may all be unknown members yet. An empty result would mean that this node is alone.
        return drawn.Count > 0 ? drawn : table.Draw(count, self, self, random);
    }

    /// <summary>Draws a near peer if there are enough, or else a connected one; none if there is none.</summary>
    public NodeId Draw(DeterministicRandom random) => Near.AreEnough ? Near.Draw(random)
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
        int place = _places.GetValueOrDefault(id, Unconnected);
        if (place == Unconnected)
        {
            return false;
        }

        NodeId last = _ids[^1];
        _ids[place] = last;
        _places[last] = place;
        _ids.RemoveAt(_ids.Count - 1);
        return true;
    }
}
