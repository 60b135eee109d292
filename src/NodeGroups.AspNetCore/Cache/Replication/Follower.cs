using NodeGroups.Runtime;

namespace NodeGroups.Caching;

/// <summary>Another instance as it pulls from this one: what it has, what it gets next, and how long writes wait for
/// it.</summary>
internal sealed class Follower(CacheCopy copy, int pageBytes)
{
    private readonly Dictionary<NodeId, long> _known = [];
    private Pull? _latest;

    /// <summary>Gets when its last pull has arrived; null if none has.</summary>
    public TimeSpan? PulledAt { get; private set; }

    /// <summary>Gets or sets until when it may serve in the belief that it has all writes of this instance.</summary>
    public TimeSpan LeaseEnd { get; set; }

    /// <summary>Gets until when it has a lease that did not come with all waiting writes.</summary>
    public TimeSpan BacklogLeaseEnd { get; private set; }

    /// <summary>Gets the number up to which it has the changes of this instance.</summary>
    public long Confirmed => _known.GetValueOrDefault(copy.Self);

    /// <summary>Gets whether its last complete answer was no lease.</summary>
    public bool IsLeaseWithheld { get; private set; }

    public bool IsLeaving => _latest is { IsLeaving: true };

    /// <summary>Returns whether it has all that the log had at a position.</summary>
    public bool Has(long position) => _latest is { IsInStep: true } && _latest.Cursor >= position;

    /// <summary>Returns whether it has a lease, or only lacks one because its pull may be waiting in this process.</summary>
    public bool MayRelyOnLease(TimeSpan now, Promptness promptness) => LeaseEnd > now
        || (LeaseEnd != default && !IsLeaseWithheld && promptness.Pace.Explains(now - LeaseEnd + CacheLimits.Lease));

    public void OnPull(Pull pull, TimeSpan now)
    {
        _latest = pull;
        PulledAt = now;
        if (!pull.IsInStep)
        {
            _known.Clear();
        }

        foreach (WriterProgress progress in pull.Known)
        {
            _known[progress.Writer] = progress.Number;
        }
    }

    public Page Answer(Pull pull, bool withholdsLease, TimeSpan now)
    {
        Page page = ReadPage(pull, now, mayDefer: pull.IsInStep);
        if (!page.IsComplete)
        {
            // A deferred entry holds the cursor back, so the next page would be this one again.
            return pull.IsInStep ? ReadPage(pull, now, mayDefer: false) : page;
        }

        IsLeaseWithheld = withholdsLease;
        if (withholdsLease)
        {
            page = page with { IsLease = false };
        }
        else
        {
            LeaseEnd = now + CacheLimits.Lease;
        }

        List<WriterProgress> known = [new(copy.Self, copy.Written)];
        if (pull.IsInStep)
        {
            return page with { Known = known };
        }

        known.AddRange(copy.Known.Take(CacheLimits.Writers - 1).Select(static one => new WriterProgress(one.Key, one.Value)));
        return page with { Known = known, EvictedAge = now - copy.Log.EvictedUpTo };
    }

    /// <summary>Renews the lease with an incomplete page, so that a burst delays its writers, and no readers.</summary>
    public Page RenewInBacklog(Page page, TimeSpan now)
    {
        LeaseEnd = BacklogLeaseEnd = now + CacheLimits.Lease;
        return page with { IsLease = true };
    }

    /// <summary>Forgets the writers that the copy has forgotten.</summary>
    public void Tidy()
    {
        foreach (NodeId writer in _known.Keys.Where(writer => !copy.Known.ContainsKey(writer)))
        {
            _known.Remove(writer);
        }
    }

    private Page ReadPage(Pull pull, TimeSpan now, bool mayDefer)
    {
        List<EntryPart> parts = [];
        long cursor = copy.Log.End;
        int room = pageBytes;
        foreach (CacheEntry entry in copy.Log.After(pull.Cursor))
        {
            if (entry.IsDropped || entry.Number <= _known.GetValueOrDefault(entry.Writer))
            {
                continue;
            }

            if (mayDefer && ComesDirectly(entry, pull))
            {
                cursor = Math.Min(cursor, entry.Position - 1);
                continue;
            }

            bool isContinued = entry.Position == pull.Cursor + 1 && pull.Offset < entry.Value?.Length;
            EntryPart part = EntryPart.Of(entry, isContinued ? pull.Offset : 0, now);
            room -= part.Size;
            if (room < 0)
            {
                if (parts.Count == 0)
                {
                    parts.Add(part with { Bytes = part.Bytes[..(part.Bytes.Length + room)] });
                }

                return new Page(parts, entry.Position - 1, IsComplete: false);
            }

            parts.Add(part);
        }

        return new Page(parts, cursor, IsComplete: true);
    }

    /// <summary>Returns whether an entry is left to its writer, so that it travels once to each instance. One that has
    /// replaced an unconfirmed write of this instance is not, because the next pull confirms that write.</summary>
    private bool ComesDirectly(CacheEntry entry, Pull pull) =>
        entry.OwnNumber <= Confirmed && pull.HasLeaseOf(entry.Writer);
}
