using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>What this node knows about one origin (publisher) in one group: which rumors it has had, which it retains,
/// and the state of their repair and flow control.</summary>
internal sealed class OriginLog(NodeId origin, int windowSize)
{
    private const int VotesForLoss = 4;
    private readonly RetainedRumors _retained = new();
    private int _goneVotes;
    private ulong _goneWatermark;
    private WitnessWatermarks _shown;

    public NodeId Origin { get; } = origin;

    /// <summary>Gets the window of known sequences.</summary>
    public OriginWindow Window { get; } = new(windowSize);

    /// <summary>Gets or sets a value indicating whether the number from which losses count is still undecided; see
    /// <see cref="RumorStore.DecideStart"/>.</summary>
    public bool IsFresh { get; set; } = true;

    /// <summary>Gets or sets a value indicating whether this node had counted the origin's losses before it forgot the
    /// origin.</summary>
    public bool WasCounted { get; set; }

    /// <summary>Gets or sets a value indicating whether the origin has a history only because its join was taken for a
    /// part of a merge; see <see cref="WatermarkQueries"/>.</summary>
    public bool HasJoinedInMerge { get; set; }

    /// <summary>Gets or sets a value indicating whether one of its rumors has arrived since this node joined.</summary>
    public bool HasSentRumor { get; set; }

    /// <summary>Gets the last sequence number that was published before this node joined.</summary>
    public ulong History => Window.CountFrom - 1;

    /// <summary>Gets or sets the last sequence number that is known to be older than the application, too.</summary>
    public ulong BeforeApplication { get; set; }

    /// <summary>Gets or sets the first rumor that was not delivered as history.</summary>
    public ulong FirstNonHistory { get; set; } = ulong.MaxValue;

    /// <summary>Gets or sets the end of the latest gap that opened while this node was in contact with the
    /// origin.</summary>
    public ulong MissedInTouch { get; set; }

    /// <summary>Gets or sets the last rumor that the origin or its relay has sent here without a request.</summary>
    public ulong LastDirect { get; set; }

    /// <summary>Gets or sets the highest number that a request or digest has shown to exist.</summary>
    public ulong Highest { get; set; }

    /// <summary>Gets or sets the number up to which missing rumors have a timeout.</summary>
    public ulong GapsUpTo { get; set; }

    /// <summary>Gets or sets the rumors that wait for in-order delivery; null if none ever had to.</summary>
    public ReorderBuffer? Order { get; set; }

    /// <summary>Gets or sets when the origin was last a member, or one of its rumors arrived or was offered.</summary>
    public MonotonicTime MentionedAt { get; set; }

    /// <summary>Gets or sets when this node last requested that the origin pause; null if there is no such
    /// hold.</summary>
    public MonotonicTime? HeldAt { get; set; }

    /// <summary>Gets or sets a value indicating whether that hold protects a small heap from the rumors that wait
    /// behind a gap.</summary>
    public bool IsHeldForGap { get; set; }

    /// <summary>Gets or sets the number up to which no member needs the rumors any more, according to
    /// acknowledgements.</summary>
    public ulong Acked { get; set; }

    /// <summary>Gets or sets the number up to which the origin has said that it keeps nothing for this node.</summary>
    public ulong KeptAfter { get; set; }

    /// <summary>Gets or sets the acknowledgements that the origin has requested; null if it never has.</summary>
    public PendingAcks? Acks { get; set; }

    /// <summary>Gets the low watermarks that the witnesses have shown.</summary>
    public Span<ulong> ShownByWitnesses => _shown;

    /// <summary>Gets or sets the low watermark at the last check, which the witnesses should reach by the next
    /// check.</summary>
    public ulong CheckedWatermark { get; set; }

    /// <summary>Gets a value indicating whether rumors are known to be missing.</summary>
    public bool IsLacking => Math.Max(Window.Top, Highest) > Window.Watermark;

    /// <summary>Gets the number of retained rumors.</summary>
    public int RetainedCount => _retained.Count;

    /// <summary>Gets the smallest retained sequence; 0 if there is none.</summary>
    public ulong Oldest => _retained.Oldest;

    /// <summary>Finds a retained rumor.</summary>
    /// <param name="sequence">Its number.</param>
    /// <param name="most">The most rumors to return: it and the next ones of its run.</param>
    public RunPart? Find(ulong sequence, int most = 1) => _retained.Find(sequence) is { } run
        ? new RunPart(run, sequence, Math.Min(most, run.Count - (int)(sequence - run.Sequence)))
        : null;

    public void Add(StoredRun run) => _retained.Add(run);

    /// <summary>Removes the first rumors of a run.</summary>
    public void Remove(StoredRun run, int count) => _retained.Remove(run, count);

    /// <summary>Records a peer's report that it has evicted the rumors up to a number. The fourth such report makes
    /// them lost.</summary>
    /// <returns>The number up to which rumors are lost; 0 while another peer may retain them.</returns>
    public ulong RecordGone(ulong watermark)
    {
        if (watermark <= Window.Watermark)
        {
            return 0;
        }

        _goneWatermark =
            _goneVotes == 0 || _goneWatermark <= Window.Watermark ? watermark : Math.Min(_goneWatermark, watermark);
        if (++_goneVotes < VotesForLoss)
        {
            return 0;
        }

        _goneVotes = 0;
        return _goneWatermark;
    }

    /// <summary>Records that a peer retains a sequence. Reports that it is gone no longer count.</summary>
    public void RecordOffer(ulong sequence)
    {
        if (sequence <= _goneWatermark)
        {
            _goneVotes = 0;
        }
    }
}
