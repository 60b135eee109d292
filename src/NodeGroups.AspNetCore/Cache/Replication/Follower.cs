namespace NodeGroups.Caching;

/// <summary>
/// Tracks which changes of the distributed cache one peer has acknowledged, and chooses the changes for this instance's
/// next response to that peer.
/// </summary>
/// <remarks>Most pulls are short, and acknowledge only this instance's own changes. The rest of the peer's state is
/// that of its last <em>list</em>, which is a pull with its progress for all writers.</remarks>
internal sealed class Follower(CacheCopy copy, int pageBytes)
{
    /// <summary>The changes after which a list is due. The response to a list scans them again.</summary>
    private const int ChangesPerList = 1024;

    /// <summary>The lists that are due while the smallest cache turns over. A change that is evicted before a list has
    /// acknowledged it would count as missed (see <see cref="FindMissed(TimeSpan)"/>).</summary>
    private const int ListsPerTurnover = 16;

    /// <summary>The time after which a list is due for even one change. That lets tombstones be pruned, and replaces a
    /// list that arrived after its pull had timed out.</summary>
    private static readonly TimeSpan s_listInterval = TimeSpan.FromSeconds(30);

    private readonly Dictionary<NodeId, long> _known = [];

    /// <summary>The writers whose leases the peer held at its last list.</summary>
    private readonly HashSet<NodeId> _leases = [];

    /// <summary>The peer's progress when this instance last pulled from it. The peer's own later pull can overtake its
    /// response.</summary>
    private readonly Dictionary<NodeId, long> _knownAtRequest = [];
    private readonly PageSizeController _size = new(pageBytes);
    private Pull? _latest;

    /// <summary>The state of the log when the last list arrived; null unless that list was in step.</summary>
    private LogState? _atList;

    /// <summary>When the page before <see cref="_latest"/> was sent.</summary>
    private TimeSpan? _answeredBeforePull;

    /// <summary>Gets when the peer's last pull arrived; null if none has.</summary>
    public TimeSpan? PulledAt { get; private set; }

    /// <summary>Gets when the last page was sent to the peer; null if none was.</summary>
    public TimeSpan? AnsweredAt { get; private set; }

    /// <summary>Gets the log position up to which the peer needs nothing, according to its last list.</summary>
    public long Cursor { get; private set; }

    /// <summary>Gets the number up to which the peer has acknowledged this instance's changes.</summary>
    public long Acked => _known.GetValueOrDefault(copy.Self);

    public bool IsLeaving => _latest is { IsLeaving: true };

    /// <summary>Returns whether the peer has acknowledged the log up to a position, after a page sent since a given
    /// time. An older pull would not show that the peer is shutting down too.</summary>
    public bool Has(long position, TimeSpan since) =>
        _latest is { IsInStep: true } && _answeredBeforePull >= since
        && copy.Log.After(Cursor).TakeWhile(entry => entry.Position <= position).All(IsKnown);

    /// <summary>Returns whether the page for a short pull would only renew the lease.</summary>
    public bool HasNothingFor(Pull pull, TimeSpan now) =>
        pull.IsShort && Acked >= copy.Written && !IsListDue(now)
        && copy.Log.After(pull.Cursor).All(entry => IsKnown(entry) || ComesDirectly(entry));

    /// <summary>Returns the horizon of the evicted changes that the peer may have lacked when it last responded; null
    /// for none.</summary>
    public EvictionHorizon? FindMissed(TimeSpan now) => FindMissed(copy.Writers.ListEvicted(now), _knownAtRequest);

    /// <summary>Records that this instance is sending a pull to the peer.</summary>
    public void OnRequest()
    {
        _knownAtRequest.Clear();
        foreach ((NodeId writer, long number) in _known)
        {
            _knownAtRequest.Add(writer, number);
        }
    }

    public void OnPull(Pull pull, TimeSpan now)
    {
        _size.OnPull(hasArrived: pull.IsInStep || (pull.Cursor, pull.Offset, pull.CopyCursor) != (_latest?.Cursor, _latest?.Offset, _latest?.CopyCursor), now);
        _latest = pull;
        _answeredBeforePull = AnsweredAt;
        PulledAt = now;
        if (!pull.IsInStep)
        {
            _known.Clear();
        }

        foreach (WriterProgress progress in pull.Known)
        {
            _known[progress.Writer] = progress.Number;
        }

        if (!pull.IsShort)
        {
            OnList(pull, now);
        }
    }

    /// <summary>Returns the page for a pull.</summary>
    /// <param name="pull">The pull.</param>
    /// <param name="requiresList">Whether the next pull must be a list in any case.</param>
    /// <param name="now">The uptime.</param>
    public Page Answer(Pull pull, bool requiresList, TimeSpan now)
    {
        AnsweredAt = now;
        Page page = pull is { CopyCursor: not null, IsInStep: false }
            ? new FirstCopy(copy.Log, new PageBuilder(copy, _size, now, maySplitAny: true), pull, IsKnown).ReadPage()
            : ReadPage(pull, now, mayDefer: pull.IsInStep);
        if (!page.IsComplete && pull.IsShort)
        {
            // A backlog needs the peer's real cursor and progress, which the pull after an incomplete page has.
            page = new Page([], pull.Cursor, IsComplete: false);
        }
        else if (!page.IsComplete && pull.IsInStep)
        {
            // A deferred entry holds the cursor back, so the next page would repeat this page.
            page = ReadPage(pull, now, mayDefer: false);
        }

        _size.OnSent(page, now);
        if (!page.IsComplete)
        {
            return page with { IsLowBandwidth = _size.IsLowBandwidth };
        }

        bool permitsShortPull = pull.IsInStep && !requiresList && !IsListDue(now);
        List<WriterProgress> known = [new(copy.Self, copy.Written, HasLease: permitsShortPull)];
        if (!pull.IsInStep)
        {
            known.AddRange(copy.Writers.Known.Take(CacheLimits.Writers - 1).Select(static one => new WriterProgress(one.Writer, one.Number)));
            return AddEvictions(page with { Known = known }, [.. copy.Writers.ListEvicted(now)], now);
        }

        page = page with { Known = known };
        return copy.Writers.FindEvicted(copy.Self, now) is { } own && own.Number > Acked ? AddEvictions(page, [own], now) : page;
    }

    /// <summary>Forgets the writers that the copy has forgotten.</summary>
    public void PruneWriters()
    {
        foreach (NodeId writer in _known.Keys.Where(writer => !copy.Writers.Contains(writer)))
        {
            _known.Remove(writer);
        }
    }

    /// <summary>Adds the evictions of the writers whose changes a page claims to complete.</summary>
    private Page AddEvictions(Page page, EvictedChanges[] evicted, TimeSpan now) => page with
    {
        EvictedAge = now - FindMissed(evicted, _known)?.ChangedAt,
        Evicted = evicted.Length <= CacheLimits.EvictedWriters ? Array.ConvertAll(evicted, one => EvictedPart.Of(one, now)) : [],
    };

    private static EvictionHorizon? FindMissed(IEnumerable<EvictedChanges> evicted, Dictionary<NodeId, long> known)
    {
        EvictionHorizon? missed = null;
        foreach (EvictedChanges changes in evicted)
        {
            if (changes.Number > known.GetValueOrDefault(changes.Writer))
            {
                missed = changes.Horizon.Join(missed);
            }
        }

        return missed;
    }

    private void OnList(Pull list, TimeSpan now)
    {
        Cursor = list.Cursor;
        _atList = list.IsInStep ? new LogState(copy.Log.End, copy.Log.Turnover, now) : null;
        _leases.Clear();
        _leases.UnionWith(list.Known.Where(static one => one.HasLease).Select(static one => one.Writer));
    }

    private bool IsListDue(TimeSpan now) => _atList is not { } last
        || copy.Log.End - last.End >= ChangesPerList
        || copy.Log.Turnover - last.Turnover >= copy.SmallestLimit / ListsPerTurnover
        || (Cursor < copy.Log.End && now - last.Time >= s_listInterval);

    private bool IsKnown(CacheEntry entry) => entry.Number <= _known.GetValueOrDefault(entry.Writer);

    private Page ReadPage(Pull pull, TimeSpan now, bool mayDefer)
    {
        PageBuilder page = new(copy, _size, now, maySplitAny: false);
        long cursor = copy.Log.End;
        foreach (CacheEntry entry in copy.Log.After(pull.Cursor))
        {
            if (IsKnown(entry))
            {
                continue;
            }

            if (mayDefer && ComesDirectly(entry))
            {
                // Short pulls scan each entry once. The next list returns to the deferred entries.
                cursor = pull.IsShort ? cursor : Math.Min(cursor, entry.Position - 1);
            }
            else if (!page.TryAdd(entry, entry.Position == pull.Cursor + 1 ? pull.Offset : 0))
            {
                return new Page(page.Parts, entry.Position - 1, IsComplete: false);
            }
        }

        return new Page(page.Parts, cursor, IsComplete: true);
    }

    /// <summary>Returns whether an entry is left for its writer to send, so that each instance receives it once. There
    /// are two exceptions: an entry that replaced an unacknowledged local write, because the next pull acknowledges
    /// that write, and a lasting tag record, because a watermark may have replaced any record.</summary>
    private bool ComesDirectly(CacheEntry entry) =>
        entry.OwnNumber <= Acked && _leases.Contains(entry.Writer)
        && entry is not { IsPinned: true, CanBeForgotten: false };

    private readonly record struct LogState(long End, long Turnover, TimeSpan Time);
}
