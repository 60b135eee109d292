using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>One large payload at this node: incoming, or complete and kept for other members.</summary>
internal sealed class Transfer(
    TransferEngine owner,
    RumorMessage rumor,
    LargeDescription description,
    ChunkStore chunks,
    Peer announcer,
    MonotonicTime now)
{
    /// <summary>Gets for how long a member may still need an own payload after it has last asked for that.</summary>
    public static TimeSpan OwnNeededFor { get; } = TimeSpan.FromSeconds(4);

    /// <summary>Gets the group's engine.</summary>
    public TransferEngine Owner { get; } = owner;

    /// <summary>Gets the rumor that announces it; its payload is the description.</summary>
    public RumorMessage Rumor { get; } = rumor;

    /// <summary>Gets the description.</summary>
    public LargeDescription Description { get; } = description;

    /// <summary>Gets the node from which the announcement first came. It gets requests even if the origin is not a
    /// member.</summary>
    public Peer Announcer { get; } = announcer;

    /// <summary>Gets the chunks that are here.</summary>
    public ChunkStore Chunks { get; } = chunks;

    /// <summary>Gets what other members get of it.</summary>
    public ChunkOffers Offers { get; } = new(chunks, description.ChunkCount);

    /// <summary>Gets or sets the requests for missing chunks; null while it waits for memory, and once it is
    /// complete.</summary>
    public ChunkRequests? Requests { get; set; }

    /// <summary>Gets or sets when a new chunk last arrived; of an own payload, when one was last sent for the first
    /// time.</summary>
    public MonotonicTime LastProgress { get; set; } = now;

    /// <summary>Gets or sets when a queue last moved in which its chunks stand behind those of other groups.</summary>
    public MonotonicTime LastMovement { get; set; }

    /// <summary>Gets or sets when a member last requested chunks.</summary>
    public MonotonicTime LastPull { get; set; }

    /// <summary>Gets or sets when the origin is next notified that this node still needs it.</summary>
    public MonotonicTime NextClaim { get; set; }

    /// <summary>Gets or sets when its requests are next checked; see <see cref="SilentParents"/> and
    /// <see cref="LostChunks"/>.</summary>
    public MonotonicTime NextCheck { get; set; } = MonotonicTime.Never;

    /// <summary>Gets or sets how many bytes the group had admitted here, up to and including this payload.</summary>
    public long AdmittedBytes { get; set; }

    /// <summary>Gets or sets when it became complete.</summary>
    public MonotonicTime Completed { get; set; }

    /// <summary>Gets or sets how many bytes had become complete at this node by then, its own included.</summary>
    public long CompletedBytes { get; set; }

    /// <summary>Gets or sets the members that are to confirm an own payload; null if none does.</summary>
    public GroupView? PublishedTo { get; set; }

    /// <summary>Gets or sets the members that have confirmed an own payload; null before the first.</summary>
    public HashSet<NodeId>? ConfirmedBy { get; set; }

    /// <summary>Gets or sets a value indicating whether an announcement alone has reserved its memory.</summary>
    public bool IsOnCredit { get; set; }

    /// <summary>Gets its key among the transfers of a group.</summary>
    public (NodeId Origin, ulong Sequence) Key => (Rumor.Origin, Rumor.Sequence);

    /// <summary>Gets until when members may still be fetching a complete payload. Those that wait for their turn notify
    /// its origin every second.</summary>
    public MonotonicTime NeededUntil => MonotonicTime.Max(Completed, LastPull) + (IsOwn ? OwnNeededFor : TimeSpan.FromSeconds(1));

    /// <summary>Gets a value indicating whether every chunk is here.</summary>
    public bool IsComplete => Chunks.Held.IsFull;

    /// <summary>Gets a value indicating whether memory is reserved for it.</summary>
    public bool IsAdmitted => Requests is not null || IsComplete;

    /// <summary>Gets a value indicating whether this node published it.</summary>
    public bool IsOwn => Offers.Sent is not null;

    /// <summary>Gets a value indicating whether this node no longer has the only copy of a chunk.</summary>
    public bool IsSeeded => Offers.Sent is null or { IsFull: true };

    /// <summary>Reports its progress.</summary>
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
