using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// Tracks the missing chunks of one large payload: which are requested from which peer, and which are strays. A stray
/// is a chunk that its usual source, this node's parent in the chunk's distribution tree, did not deliver. It must come
/// from another member.
/// </summary>
internal sealed class ChunkRequests(Transfer transfer)
{
    /// <summary>
    /// The number of members, including the origin, that must lack a payload before it counts as gone.
    /// </summary>
    private const int MembersToProveGone = 4;

    private readonly ChunkRequest[] _requests = new ChunkRequest[transfer.Description.ChunkCount];
    private readonly ChunkMap _strays = new(transfer.Description.ChunkCount);
    private readonly Dictionary<NodeId, ChunkQueries> _queries = [];

    /// <summary>
    /// The requests to former parents. Requests are never cancelled, so those parents still send the chunks.
    /// </summary>
    private readonly HashSet<(int Chunk, NodeId Parent)> _withdrawn = [];
    private GossipMembers? _plannedFor;
    private Peer[] _parents = [];

    /// <summary>Gets the number of chunks of the payload.</summary>
    public int Count => _requests.Length;

    /// <summary>Gets the last request for each chunk that did not arrive in time.</summary>
    public Dictionary<int, ChunkRequest> Expired { get; } = [];

    /// <summary>Gets the bitmap of chunks that each member last reported.</summary>
    public Dictionary<NodeId, IReadOnlyList<ulong>> Holders { get; } = [];

    /// <summary>
    /// Gets or sets when the next round of probes is allowed. A probe is a request to a member that may not have the
    /// chunks.
    /// </summary>
    public MonotonicTime NextProbe { get; set; }

    /// <summary>Gets or sets the number of probes left in the current round.</summary>
    public int ProbesLeft { get; set; }

    /// <summary>Gets or sets the number of probes sent.</summary>
    public int Probes { get; set; }

    /// <summary>
    /// Gets or sets the count of returned parents in <see cref="SilentParents"/> when this payload's parents were last
    /// replaced; null if they never were.
    /// </summary>
    public int? ReturnsAtReplacement { get; set; }

    /// <summary>Gets or sets a value indicating whether slow parents have been replaced in the current trees.</summary>
    public bool AvoidsSlow { get; set; }

    /// <summary>Gets a value indicating whether every member that has replied lacks the payload.</summary>
    public bool IsLackedByAllReporters => Holders.Keys.All(IsLackedBy);

    /// <summary>Gets a reference to the current request for a chunk.</summary>
    public ref ChunkRequest this[int chunk] => ref _requests[chunk];

    /// <summary>Returns whether a member has reported that it does not have the payload.</summary>
    public bool IsLackedBy(NodeId member) => Holders.GetValueOrDefault(member) is { Count: 0 };

    /// <summary>Returns whether enough members have replied, and all of them lack the payload.</summary>
    public bool SeemsGone(GossipMembers members) =>
        Holders.Count >= Math.Min(MembersToProveGone, members.PeerCount) && IsLackedByAllReporters;

    /// <summary>
    /// Returns whether no member retains the payload, which happens after this node was away for a long time.
    /// </summary>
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

    /// <summary>Returns whether a chunk is missing and not requested.</summary>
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

    /// <summary>Returns whether the last chunk of a stripe has arrived.</summary>
    public bool HasEndOf(int stripe, int stripes) =>
        stripe >= Count || transfer.Chunks.Held.Has(Count - 1 - ((Count - 1 - stripe) % stripes));

    /// <summary>Returns whether a chunk is requested from a peer outside the trees.</summary>
    public bool IsAnyStrayRequestedFrom(NodeId peer) => Enumerable.Range(0, Count)
        .Any(i => _requests[i].IsTo(peer) && (IsStray(i) || _parents[i % _parents.Length].Id != peer));

    /// <summary>Returns whether the tree did not deliver a chunk, so that it is requested from other members.</summary>
    public bool IsStray(int chunk) => _strays.Has(chunk);

    /// <summary>
    /// Resumes the earlier request for a chunk at a parent that has regained its position; returns false if there was
    /// none. <see cref="LostChunks"/> detects if that request was lost.
    /// </summary>
    public bool TryResume(int chunk, NodeId parent) => _withdrawn.Remove((chunk, parent));

    /// <summary>Ends the request for a chunk, if there is one.</summary>
    public void Release(int chunk)
    {
        _requests[chunk].Pipe?.Release();
        _requests[chunk] = default;
    }

    /// <summary>Ends the request for a chunk, and marks the chunk as a stray.</summary>
    public void Abandon(int chunk)
    {
        Release(chunk);
        _strays.TryAdd(chunk);
    }

    /// <summary>Abandons a request that has timed out, and remembers it in case the chunk still arrives.</summary>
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

    /// <summary>
    /// Replaces a parent that no longer has the payload with the origin, and ends the requests to that parent.
    /// </summary>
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

    /// <summary>
    /// Gets the parent of each stripe in the current view. After a view change, strays are requested from the trees
    /// again.
    /// </summary>
    public Peer[] ParentsIn(GossipMembers members)
    {
        if (_plannedFor != members)
        {
            // A suspicion changes the view but not the trees. Moving requests would then only add to any congestion.
            bool hasSameTrees = _plannedFor?.Rings == members.Rings && _plannedFor.Sharing.Count == members.Sharing.Count;
            Plan(members, hasSameTrees ? [] : _parents, isAbsent: null);
            _plannedFor = members;
            _strays.Clear();
            AvoidsSlow = false;
        }

        return _parents;
    }

    /// <summary>
    /// Computes the parents, and ends the requests to former parents, which may be waiting for this node in the new
    /// trees.
    /// </summary>
    private void Plan(GossipMembers members, Peer[] before, Predicate<NodeId>? isAbsent)
    {
        // The roots in each zone fetch directly from the origin, so they never wait for a node whose trees span all
        // zones.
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
