using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The missing chunks of one payload: which are requested, and which must come from other members than the
/// parents in the stripes' trees.</summary>
internal sealed class ChunkRequests(Transfer transfer)
{
    /// <summary>So many members, the origin among them, must lack a payload before it counts as gone.</summary>
    private const int Witnesses = 4;

    private readonly ChunkRequest[] _requests = new ChunkRequest[transfer.Description.ChunkCount];
    private readonly ChunkMap _strays = new(transfer.Description.ChunkCount);
    private readonly Dictionary<NodeId, ChunkQueries> _queries = [];

    /// <summary>The requests to former parents. Nothing tells those, so they still send the chunk.</summary>
    private readonly HashSet<(int Chunk, NodeId Parent)> _withdrawn = [];
    private GossipMembers? _plannedFor;
    private Peer[] _parents = [];

    /// <summary>Gets the number of chunks of the payload.</summary>
    public int Count => _requests.Length;

    /// <summary>Gets the last request for each chunk that did not arrive in time.</summary>
    public Dictionary<int, ChunkRequest> Expired { get; } = [];

    /// <summary>Gets the chunks that other members held when they last reported them.</summary>
    public Dictionary<NodeId, IReadOnlyList<ulong>> Holders { get; } = [];

    /// <summary>Gets or sets when the next probes are allowed: requests to members that may not have the
    /// chunks.</summary>
    public MonotonicTime NextProbe { get; set; }

    /// <summary>Gets or sets how many probes are allowed until then.</summary>
    public int ProbesLeft { get; set; }

    /// <summary>Gets or sets the number of probes sent.</summary>
    public int Probes { get; set; }

    /// <summary>Gets or sets how many replaced parents had returned when this payload's were last replaced; null if
    /// none was. See <see cref="SilentParents"/>.</summary>
    public int? ReturnsAtReplacement { get; set; }

    /// <summary>Gets or sets a value indicating whether slow parents have been replaced in the present trees.</summary>
    public bool AvoidsSlow { get; set; }

    /// <summary>Gets a value indicating whether no member has reported anything of the payload.</summary>
    public bool IsLackedByAllAsked => Holders.Keys.All(IsLackedBy);

    /// <summary>Gets or sets the present request for a chunk.</summary>
    public ref ChunkRequest this[int chunk] => ref _requests[chunk];

    /// <summary>Returns whether a member has reported that it has nothing of the payload.</summary>
    public bool IsLackedBy(NodeId member) => Holders.GetValueOrDefault(member) is { Count: 0 };

    /// <summary>Returns whether enough members were asked, and none has anything of the payload.</summary>
    public bool SeemsGone(GossipMembers members) =>
        Holders.Count >= Math.Min(Witnesses, members.PeerCount) && IsLackedByAllAsked;

    /// <summary>Returns whether nobody keeps the payload any more, as after a long absence of this node.</summary>
    public bool IsGone(GossipMembers members) => SeemsGone(members) && IsLackedBy(transfer.Rumor.Origin);

    /// <summary>Returns the queries to a peer.</summary>
    public ChunkQueries QueriesTo(NodeId peer)
    {
        if (!_queries.TryGetValue(peer, out ChunkQueries? queries))
        {
            _queries.Add(peer, queries = new ChunkQueries());
        }

        return queries;
    }

    /// <summary>Returns whether a chunk is neither here nor requested.</summary>
    public bool IsOpen(int chunk) => _requests[chunk].Pipe is null && !transfer.Chunks.Held.Has(chunk);

    /// <summary>Returns whether any chunk of a stripe is requested.</summary>
    public bool IsRequested(int stripe, int stripes)
    {
        for (int i = stripe; i < Count; i += stripes)
        {
            if (_requests[i].Pipe is not null)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns whether the last chunk of a stripe is here.</summary>
    public bool HasEndOf(int stripe, int stripes) =>
        stripe >= Count || transfer.Chunks.Held.Has(Count - 1 - ((Count - 1 - stripe) % stripes));

    /// <summary>Returns whether a peer owes a chunk that it was not to bring as a parent.</summary>
    public bool IsAnyStrayRequestedFrom(NodeId peer) => Enumerable.Range(0, Count)
        .Any(i => _requests[i].IsTo(peer) && (IsStray(i) || _parents[i % _parents.Length].Id != peer));

    /// <summary>Returns whether the tree did not bring a chunk, so that other members get the request.</summary>
    public bool IsStray(int chunk) => _strays.Has(chunk);

    /// <summary>Returns whether a parent that has its place back still has the earlier request for a chunk. If that was lost,
    /// <see cref="LostChunks"/> notices it.</summary>
    public bool TryResume(int chunk, NodeId parent) => _withdrawn.Remove((chunk, parent));

    /// <summary>Ends the request for a chunk, if there is one.</summary>
    public void Release(int chunk)
    {
        _requests[chunk].Pipe?.Release();
        _requests[chunk] = default;
    }

    /// <summary>Ends the request for a chunk, which then must come from another member.</summary>
    public void Abandon(int chunk)
    {
        Release(chunk);
        _strays.TryAdd(chunk);
    }

    /// <summary>Abandons the request for a chunk that did not arrive in time, and remembers it in case it still does.</summary>
    public void Expire(int chunk)
    {
        Expired[chunk] = _requests[chunk];
        Abandon(chunk);
    }

    /// <summary>Ends all requests.</summary>
    public void Clear()
    {
        for (int i = 0; i < _requests.Length; i++)
        {
            Release(i);
        }
    }

    /// <summary>Replaces the parents that are absent, and ends the requests to them.</summary>
    public void ReplaceParents(GossipMembers members, Predicate<NodeId> isAbsent) =>
        Plan(members, ParentsIn(members), isAbsent);

    /// <summary>Replaces a parent that does not keep the payload by its origin, and ends the requests to it.</summary>
    public void FetchFromOrigin(GossipMembers members, NodeId parent, in Peer origin)
    {
        Peer[] parents = ParentsIn(members);
        for (int i = 0; i < Count; i++)
        {
            if (_requests[i].IsTo(parent))
            {
                Release(i);
            }
        }

        for (int stripe = 0; stripe < parents.Length; stripe++)
        {
            parents[stripe] = parents[stripe].Id == parent ? origin : parents[stripe];
        }
    }

    /// <summary>Gets the parent of each stripe in the present view. After a change the trees get another
    /// chance.</summary>
    public Peer[] ParentsIn(GossipMembers members)
    {
        if (_plannedFor != members)
        {
            // A suspicion leaves the trees as they are. Moving requests then would only add to a congestion.
            bool hasSameTrees = _plannedFor?.Rings == members.Rings && _plannedFor.Sharing.Count == members.Sharing.Count;
            Plan(members, hasSameTrees ? [] : _parents, isAbsent: null);
            _plannedFor = members;
            _strays.Clear();
            AvoidsSlow = false;
        }

        return _parents;
    }

    /// <summary>Computes the parents, and ends the requests to former ones: in the new trees, those may wait for this
    /// node.</summary>
    private void Plan(GossipMembers members, Peer[] before, Predicate<NodeId>? isAbsent)
    {
        // The roots in each zone fetch from the origin itself. So they wait for no node whose trees span all zones.
        NodeId origin = transfer.Rumor.Origin;
        Peer source = members.IndexOf(origin) is >= 0 and int index ? members[index] : transfer.Announcer;
        _parents = StripePlan.Compute(members.Sharing, origin, transfer.Rumor.Sequence, source, isAbsent);
        for (int i = 0; i < Count && before.Length > 0; i++)
        {
            NodeId last = before[i % before.Length].Id;
            if (_parents[i % _parents.Length].Id != last && _requests[i].IsTo(last))
            {
                if (!IsStray(i))
                {
                    _withdrawn.Add((i, last));
                }

                Release(i);
            }
        }
    }
}
