using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Writes digests of one group, and finds in a peer's digest what is missing here (anti-entropy; Demers et
/// al., 1987).</summary>
/// <remarks>
/// Both sides pull: each one requests what it lacks, and the receiver of a digest replies once with its own if it has
/// more. If not all origins fit into a digest, the next one continues with the others.
/// <para>
/// A digest omits origins of which nothing is retained, with three exceptions: after a network split, to show peers
/// what this node has had; while this node lacks some of a member's rumors; and in the reply to a peer that has missed
/// rumors for good, so that it counts them as lost.
/// </para>
/// </remarks>
internal sealed class DigestExchange(NodeId self, RumorStore store, MissingRumors missing, GossipSettings settings)
{
    private const int WordLimit = 32_768;
    private const int SequencesPerDigest = 4 * ProtocolLimits.SequencesPerPull;

    /// <summary>The largest number of origins in a digest of which nothing is retained.</summary>
    private const int FloorsPerDigest = 256;

    private readonly HashSet<NodeId> _mentioned = [];
    private readonly HashSet<NodeId> _lacking = [];
    private int _next;

    /// <summary>Gets how many rumors the last <see cref="Compare"/> found to be lost.</summary>
    public ulong Lost { get; private set; }

    /// <summary>Gets a value indicating whether the last <see cref="Compare"/> found rumors that are missing
    /// here.</summary>
    public bool FoundMissing { get; private set; }

    /// <summary>Gets a value indicating whether the last <see cref="Compare"/> found rumors that the peer lacks,
    /// retained or not.</summary>
    public bool HasMore { get; private set; }

    /// <summary>Writes a digest of what is retained.</summary>
    /// <param name="group">The group.</param>
    /// <param name="wantsReply">Whether it opens an exchange. If not, it answers the digest compared last.</param>
    /// <param name="isAfterCut">Whether to include origins of which nothing is retained.</param>
    public GossipDigest Write(GroupName group, bool wantsReply, bool isAfterCut = false)
    {
        IReadOnlyList<OriginLog> origins = store.Origins;
        List<DigestEntry> entries = [];
        int words = 0;
        bool hasFloors = isAfterCut || store.Count > 0 || (!wantsReply && _lacking.Count > 0);
        int floors = hasFloors ? FloorsPerDigest : 0;
        int start = origins.Count == 0 ? 0 : _next % origins.Count;
        for (int i = 0; i < origins.Count && store.Count + floors > 0; i++)
        {
            OriginLog log = origins[(start + i) % origins.Count];
            bool isFloor = log.RetainedCount == 0;
            bool isShown = log.Window.Top > 0 && (isAfterCut || (!wantsReply && _lacking.Contains(log.Origin)));
            if (isFloor && (floors == 0 || !(isShown || store.LacksOfMember(log))))
            {
                continue;
            }

            if (entries.Count == ProtocolLimits.EntriesPerDigest || words >= WordLimit)
            {
                _next = start + i;
                break;
            }

            ulong[] above = log.Window.CopyAbove(ProtocolLimits.WordsPerDigestEntry);
            words += above.Length;
            floors -= isFloor ? 1 : 0;
            ulong oldest = isFloor ? log.Window.Top + 1 : log.Oldest;
            entries.Add(new DigestEntry(log.Origin, oldest, log.Window.Floor, above));
        }

        return new GossipDigest(group, wantsReply, entries);
    }

    /// <summary>Compares a peer's digest with what this node has had, and records what the peer can send.</summary>
    public void Compare(NodeId from, GossipDigest digest, MonotonicTime now)
    {
        Lost = 0;
        FoundMissing = false;
        HasMore = false;
        _mentioned.Clear();
        _lacking.Clear();
        int budget = SequencesPerDigest;
        int count = Math.Min(digest.Entries.Count, ProtocolLimits.EntriesPerDigest);
        for (int i = 0; i < count; i++)
        {
            DigestEntry entry = digest.Entries[i];
            if (!_mentioned.Add(entry.Origin) || !IsPossible(entry))
            {
                continue;
            }

            if (entry.Origin != self && store.GetOrigin(entry.Origin, now) is { } log)
            {
                FindMissing(from, entry, log, now, ref budget);
            }

            OriginLog? known = store.FindOrigin(entry.Origin);
            if (known is { RetainedCount: 0 } && entry.Floor < known.Window.Floor)
            {
                HasMore = true;
                _lacking.Add(entry.Origin);
            }

            HasMore = HasMore || (known is { RetainedCount: > 0 } && HasMoreThan(known, entry));
        }

        HasMore = HasMore || store.Origins.Any(log => log.RetainedCount > 0 && !_mentioned.Contains(log.Origin));
    }

    private static bool IsPossible(DigestEntry entry) =>
        !entry.Origin.IsNone && entry.Oldest is > 0 and <= long.MaxValue && entry.Floor <= long.MaxValue
        && entry.Above.Count <= ProtocolLimits.WordsPerDigestEntry;

    private static bool Has(DigestEntry entry, ulong sequence)
    {
        if (sequence <= entry.Floor)
        {
            return true;
        }

        ulong bit = sequence - entry.Floor - 1;
        return bit >> 6 < (ulong)entry.Above.Count && (entry.Above[(int)(bit >> 6)] >> (int)(bit & 63) & 1) != 0;
    }

    private static bool HasMoreThan(OriginLog log, DigestEntry entry)
    {
        ulong first = Math.Max(entry.Floor + 1, log.Oldest);
        for (ulong sequence = first; sequence <= log.Window.Top; sequence++)
        {
            if (!Has(entry, sequence) && log.Find(sequence) is not null)
            {
                return true;
            }
        }

        return false;
    }

    private void FindMissing(NodeId from, DigestEntry entry, OriginLog log, MonotonicTime now, ref int budget)
    {
        ulong gone = Math.Min(entry.Oldest - 1, entry.Floor);
        if (from != log.Origin && log.Receipts is { } owed && now - owed.RequestedAt < settings.IdleRepairInterval)
        {
            // The origin of a stream keeps what others have displaced.
            for (ulong s = Math.Max(log.Window.Floor, owed.KeptAfter) + 1; s <= gone && budget > 0; s++, budget--)
            {
                FoundMissing |= !log.Window.Knows(s) && missing.Add(log.Origin, s, log.Origin, now);
            }

            gone = Math.Min(gone, owed.KeptAfter);
        }

        if (log.IsFresh)
        {
            // What this peer no longer retains was published before this node took part.
            log.IsFresh = false;
            log.History = entry.Floor + (64 * (ulong)entry.Above.Count);
            log.Window.CountLossesFrom(entry.Oldest);
            log.Window.RaiseFloor(gone);
        }
        else if (gone > log.Window.Floor)
        {
            FoundMissing = true;
            Lost += log.RecordGone(gone);
        }

        ulong top = entry.Floor + (64 * (ulong)entry.Above.Count);
        top = Math.Min(top, log.Window.Floor + (ulong)settings.WindowSize);
        for (ulong s = Math.Max(log.Window.Floor + 1, entry.Oldest); s <= top && budget > 0; s++)
        {
            if (!log.Window.Knows(s) && Has(entry, s))
            {
                budget--;
                log.RecordOffer(s);
                FoundMissing |= missing.Add(log.Origin, s, from, now, isHistory: s <= log.History);
            }
        }
    }
}
