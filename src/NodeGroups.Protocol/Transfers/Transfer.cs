using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// The state of one large payload on this node, while it is being fetched or is retained for other members.
/// </summary>
internal sealed class Transfer(
    TransferEngine owner,
    RumorMessage rumor,
    LargeDescription description,
    ChunkStore chunks,
    Peer announcer,
    MonotonicTime now)
{
    /// <summary>Gets how long after the last request the origin assumes that a member still needs a payload.</summary>
    public static TimeSpan OriginRetention { get; } = TimeSpan.FromSeconds(4);

    /// <summary>Gets the group's engine.</summary>
    public TransferEngine Owner { get; } = owner;

    /// <summary>Gets the rumor that announces the payload. The rumor carries the description.</summary>
    public RumorMessage Rumor { get; } = rumor;

    public LargeDescription Description { get; } = description;

    /// <summary>
    /// Gets the node from which the announcement first arrived. It can serve requests if the origin is not a member.
    /// </summary>
    public Peer Announcer { get; } = announcer;

    public ChunkStore Chunks { get; } = chunks;

    /// <summary>Gets the state for serving the payload to other members.</summary>
    public ChunkOffers Offers { get; } = new(chunks, description.ChunkCount, now);

    /// <summary>
    /// Gets or sets the requests for missing chunks; null while the payload waits for memory, and once it is complete.
    /// </summary>
    public ChunkRequests? Requests { get; set; }

    /// <summary>
    /// Gets or sets when a new chunk last arrived, or at the origin, when a chunk was last sent for the first time.
    /// </summary>
    public MonotonicTime LastProgress { get; set; } = now;

    /// <summary>
    /// Gets or sets when a peer last sent a chunk for another group, behind which this payload's chunks may be queued.
    /// </summary>
    public MonotonicTime LastMovement { get; set; }

    /// <summary>Gets or sets when a member last requested chunks.</summary>
    public MonotonicTime LastPull { get; set; }

    /// <summary>Gets or sets when to notify the origin again that this node still needs the payload.</summary>
    public MonotonicTime NextClaim { get; set; }

    /// <summary>
    /// Gets or sets when the requests are next checked; see <see cref="SilentParents"/> and <see cref="LostChunks"/>.
    /// </summary>
    public MonotonicTime NextCheck { get; set; } = MonotonicTime.Never;

    /// <summary>
    /// Gets or sets the total bytes that the group had admitted on this node, up to and including this payload.
    /// </summary>
    public long AdmittedBytes { get; set; }

    /// <summary>Gets or sets when the payload became complete.</summary>
    public MonotonicTime Completed { get; set; }

    /// <summary>
    /// Gets or sets the total bytes of the payloads that this node had completed, up to and including this payload.
    /// </summary>
    public long CompletedBytes { get; set; }

    /// <summary>
    /// Gets or sets the view in which this node published the payload; null if no acknowledgements are expected.
    /// </summary>
    public GroupView? PublishedTo { get; set; }

    /// <summary>
    /// Gets or sets the members that have acknowledged the payload to this node; null until the first does.
    /// </summary>
    public HashSet<NodeId>? AcknowledgedBy { get; set; }

    /// <summary>
    /// Gets or sets a value indicating whether memory is reserved although less than a quarter has arrived.
    /// </summary>
    public bool IsOnCredit { get; set; }

    /// <summary>Gets the key among the transfers of a group.</summary>
    public (NodeId Origin, ulong Sequence) Key => (Rumor.Origin, Rumor.Sequence);

    /// <summary>
    /// Gets until when members may still be fetching the complete payload. Members that have not started to fetch it
    /// notify the origin every second.
    /// </summary>
    public MonotonicTime NeededUntil => MonotonicTime.Max(Completed, LastPull) + (IsOwn ? OriginRetention : TimeSpan.FromSeconds(1));

    public bool IsComplete => Chunks.Held.IsFull;

    /// <summary>Gets a value indicating whether memory is reserved for the payload.</summary>
    public bool IsAdmitted => Requests is not null || IsComplete;

    /// <summary>Gets a value indicating whether this node published the payload.</summary>
    public bool IsOwn => Offers.Sent is not null;

    /// <summary>Gets a value indicating whether this node does not hold the only copy of any chunk.</summary>
    public bool IsSeeded => Offers.Sent is null or { IsFull: true };

    /// <summary>Reports the transfer's progress.</summary>
    public void Report(TransferState state, IEffects effects)
    {
        ChunkMap done = Offers.Sent ?? Chunks.Held;
        int last = Description.ChunkCount - 1;
        long bytes = (long)done.SetCount * Description.ChunkBytes;
        bytes -= done.Has(last) ? Description.ChunkBytes - Description.SizeOf(last) : 0;
        effects.TransferChanged(
            new TransferProgress(Rumor.Id, Rumor.Topic, Description.TotalBytes, bytes, state, IsOwn));
    }
}
