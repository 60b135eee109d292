using NodeGroups.Runtime;

namespace NodeGroups.Values;

/// <summary>Answers the other members of a group. Thread-safe.</summary>
internal sealed class ValueServer(ValuePeers peers, ValueCopy copy, ValueIntake intake)
{
    private const int JoiningLimit = 4;
    private const int EntriesBytes = 256 * 1024;

    /// <summary>The time after which a joining node that requests no page loses its place.</summary>
    private static readonly TimeSpan s_idleLimit = TimeSpan.FromSeconds(2);

    private readonly NodeContext _context = peers.Context;
    private readonly Lock _lock = new();

    /// <summary>The timestamp of the last request of each node that takes its first copy here.</summary>
    private Dictionary<NodeId, long>? _joining;
    private volatile bool _isLeaving;

    private bool Stays => !_isLeaving && !_context.IsStopping;

    /// <summary>Confirms nothing from now on, because this copy will be gone.</summary>
    public void OnLeaving(bool isLeaving) => _isLeaving = isLeaving;

    public async ValueTask<MergeReply> MergeAsync(MergeRequest request, bool isGossip)
    {
        if (!copy.HasFirstCopy)
        {
            // The last minute's writes come by gossip, and on a slow link the first copy stands behind them.
            peers.OnCopying();
        }

        MergeCounts counts = intake.Merge(request.Entries, isGossip);
        if (request.Lineage is { } lineage)
        {
            copy.Inherit(lineage);
        }

        bool isStored = !isGossip && counts.Refused == 0 && await copy.FlushAsync().ConfigureAwait(false);

        // Read after the merge: what came before the node began to leave is part of its hand-over.
        bool isKept = counts.Refused == 0 && Stays;
        return new MergeReply(isKept, isStored, HasChanged: counts.Taken > 0);
    }

    public CompareReply Compare(CompareRequest request, NodeId caller)
    {
        if (request.Purpose is ComparisonPurpose.Repair or ComparisonPurpose.FirstCopy && !copy.HasFirstCopy)
        {
            return Decline(ComparisonAnswer.Incomplete);
        }

        // A caller of 0.1.1443 takes equal copies for a confirmation.
        if (request.Purpose == ComparisonPurpose.HandOver && !Stays)
        {
            return Decline(ComparisonAnswer.Busy);
        }

        if (request.Purpose == ComparisonPurpose.Founding)
        {
            copy.AdmitStored(request.Forgotten, request.Witness);
        }

        copy.Forget(request.Forgotten);
        ValueLineage lineage = copy.Lineage;
        ulong buckets = copy.Read(table => FindDifferences(table.Sums, request.Sums));
        bool needsPlace = request.Purpose == ComparisonPurpose.FirstCopy && !copy.IsEmpty;
        if (needsPlace && !TakePlace(caller, isFirstPage: request.After is null))
        {
            return Decline(ComparisonAnswer.Busy);
        }

        if (needsPlace)
        {
            peers.OnCopying();
        }

        bool hasMore = false;
        List<EntrySummary> summaries = buckets == 0 ? [] : copy.Read(table => EntryWire.TakeFitting(
            table.Read(buckets, request.After).Select(EntrySummary.Of),
            static summary => EntryWire.SizeOf(summary.Key),
            peers.BatchBytes,
            out hasMore));
        if (needsPlace && !hasMore)
        {
            ReleasePlace(caller);
        }

        bool sendsLineage = request.Purpose == ComparisonPurpose.FirstCopy || request.LineageHash != lineage.Hash;
        return new CompareReply(
            ComparisonAnswer.Compared, copy.NewestStored, copy.Forgotten, buckets, summaries, hasMore)
        {
            Lineage = sendsLineage ? lineage : null,
        };
    }

    public GetReply Get(GetRequest request)
    {
        peers.OnCopying();
        List<ValueEntry?> found = EntryWire.TakeFitting(
            request.Keys.Select(key => copy.Find(key)),
            static entry => entry is null ? 0 : EntryWire.SizeOf(entry),
            Math.Min(EntriesBytes, _context.Runtime.PayloadLimit - EntryWire.MessageBytes),
            out _);
        return new GetReply([.. found.OfType<ValueEntry>()], found.Count);
    }

    private static ulong FindDifferences(ReadOnlySpan<ulong> own, ulong[] theirs)
    {
        ulong buckets = 0;
        for (int i = 0; i < own.Length; i++)
        {
            buckets |= own[i] != (theirs.Length == 0 ? 0 : theirs[i]) ? 1UL << i : 0;
        }

        return buckets;
    }

    private CompareReply Decline(ComparisonAnswer answer) => new(
        answer, copy.NewestStored, copy.Forgotten, Buckets: 0, Summaries: [], HasMore: false, copy.LineageWithStored);

    /// <summary>Limits the first copies at a time. Each one that ends is another source for the nodes that
    /// wait.</summary>
    private bool TakePlace(NodeId caller, bool isFirstPage)
    {
        TimeProvider time = _context.Options.TimeProvider;
        lock (_lock)
        {
            _joining ??= [];
            foreach ((NodeId idle, _) in _joining.Where(place => time.GetElapsedTime(place.Value) > s_idleLimit))
            {
                _joining.Remove(idle);
            }

            if (isFirstPage && _joining.Count >= JoiningLimit && !_joining.ContainsKey(caller))
            {
                return false;
            }

            _joining[caller] = time.GetTimestamp();
            return true;
        }
    }

    private void ReleasePlace(NodeId caller)
    {
        lock (_lock)
        {
            _joining?.Remove(caller);
        }
    }
}
