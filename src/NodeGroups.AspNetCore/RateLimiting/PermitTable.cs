using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.RateLimiting;

/// <summary>Stores the rate limit counts of one instance: those of the keys that it owns, and the last known counts of
/// other keys. Thread-safe.</summary>
/// <param name="clock">The clock.</param>
/// <param name="onFull">Is called, at most once a minute, when keys must share counters because the table was
/// full.</param>
internal sealed class PermitTable(TimeProvider clock, Action onFull)
{
    /// <summary>The most keys with their own counter. They take about 12 MiB.</summary>
    public const int KeyLimit = 100_000;

    /// <summary>The counters that further keys share by their hash, for each length of a window that the application uses.</summary>
    public const int SharedCounters = 65_536;

    private static readonly TimeSpan s_pruneInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly long _started = clock.GetTimestamp();
    private readonly Dictionary<PermitKey, Window> _own = [];
    private readonly Dictionary<PermitKey, Window> _shared = [];
    private readonly RateLimit _warnings = new(clock, 1, TimeSpan.FromMinutes(1));
    private TimeSpan _nextPruning;

    private TimeSpan Now => clock.GetElapsedTime(_started);

    /// <summary>Returns a key's count, or zero if it uses a shared counter, which says nothing about the key.</summary>
    public PermitCount Find(PermitKey key)
    {
        lock (_lock)
        {
            TimeSpan now = Now;
            return _own.TryGetValue(key, out Window count) && count.End > now
                ? new PermitCount(key, count.Used, count.End - now)
                : new(key, 0, default);
        }
    }

    public List<PermitCount> List()
    {
        lock (_lock)
        {
            TimeSpan now = Now;
            return [.. _own.Where(one => one.Value.End > now).Select(one => new PermitCount(one.Key, one.Value.Used, one.Value.End - now))];
        }
    }

    public PermitReply Take(PermitRequest request, DecisionSource decision = DecisionSource.AsOwner) => Update(request.Known, request.Permits, request.Limit, decision);

    /// <summary>Merges another instance's count. The higher count and the earlier end win, so counts may arrive twice
    /// and in any order, and none outlasts its window.</summary>
    public void Merge(PermitCount count) => Update(count, permits: 0, limit: 0, DecisionSource.AsOwner);

    /// <summary>Returns whether a count may include requests of the previous window, which must not be charged to the
    /// current window.</summary>
    private static bool IsOfEarlierWindow(PermitCount count, Window present, TimeSpan now)
    {
        // Transit has delayed the count's times, usually by at most one reply and one request.
        TimeSpan length = count.Key.Window;
        TimeSpan tolerance = TimeSpan.Min(length / 2, 2 * PermitMethods.TakeTimeout);
        TimeSpan end = now + count.TimeLeft;
        bool startedInPrevious = end - length + tolerance < present.PreviousEnd;
        bool endedBeforePresent = present.Used > 0 && end - tolerance < present.End - length;
        return startedInPrevious || endedBeforePresent;
    }

    private PermitReply Update(PermitCount known, int permits, int limit, DecisionSource decision)
    {
        PermitReply answer;
        bool isShared;
        lock (_lock)
        {
            TimeSpan now = Now;
            Prune(now);
            (Dictionary<PermitKey, Window> table, PermitKey place) = FindCounter(known.Key, now);
            bool isKnown = table.TryGetValue(place, out Window window);
            if (window.End <= now)
            {
                window = new Window(Used: 0, Estimate: 0, now + known.Key.Window, PreviousEnd: isKnown ? window.End : TimeSpan.MinValue);
            }

            // Without an owner, the request's count came from this table, and its time is outdated.
            if (decision == DecisionSource.AsOwner && known.TimeLeft > TimeSpan.Zero && !IsOfEarlierWindow(known, window, now))
            {
                window = window with { Used = Math.Max(window.Used, known.Used), End = TimeSpan.Min(window.End, now + known.TimeLeft) };
            }

            bool isGranted = Math.Max(permits, 1) <= limit - window.CountFor(decision);
            if (isGranted)
            {
                window = window.Charge(permits, decision, known.Used);
            }

            if (window.CountFor(decision) > 0)
            {
                table[place] = window;
            }

            answer = new PermitReply(isGranted, new PermitCount(known.Key, window.CountFor(decision), window.End - now));
            isShared = table == _shared;
        }

        if (isShared && _warnings.TryAcquire())
        {
            onFull();
        }

        return answer;
    }

    /// <summary>Finds a key's counter. A key keeps its shared counter until that window ends, even if the table has
    /// space again. Otherwise it would get its permits twice.</summary>
    private (Dictionary<PermitKey, Window> Table, PermitKey Place) FindCounter(PermitKey key, TimeSpan now)
    {
        PermitKey shared = new(High: 0, key.Low % SharedCounters, key.Window);
        bool hasOwn = _own.ContainsKey(key) || (_own.Count < KeyLimit && _shared.GetValueOrDefault(shared).End <= now);
        return hasOwn ? (_own, key) : (_shared, shared);
    }

    private void Prune(TimeSpan now)
    {
        if (now < _nextPruning)
        {
            return;
        }

        _nextPruning = now + s_pruneInterval;
        foreach (Dictionary<PermitKey, Window> table in (ReadOnlySpan<Dictionary<PermitKey, Window>>)[_own, _shared])
        {
            // While there is space, an expired window stays for as long as overlapping counts can arrive.
            bool hasSpace = table.Count < KeyLimit / 2;
            foreach ((PermitKey key, Window window) in table)
            {
                if (window.End + (hasSpace ? key.Window : TimeSpan.Zero) <= now)
                {
                    table.Remove(key);
                }
            }
        }
    }

    /// <summary>The current or last rate limit window of a key.</summary>
    /// <param name="Used">The permits taken, excluding requests that timed out. Those may still reach the owner, which
    /// would count them twice.</param>
    /// <param name="Estimate">The count including those requests. It is used only for decisions without the
    /// owner.</param>
    /// <param name="End">When it ends.</param>
    /// <param name="PreviousEnd">When the window before ended, if that is known.</param>
    private readonly record struct Window(int Used, int Estimate, TimeSpan End, TimeSpan PreviousEnd)
    {
        public int CountFor(DecisionSource decision) =>
            decision == DecisionSource.AsOwner ? Used : Math.Max(Used, Estimate);

        public Window Charge(int permits, DecisionSource decision, int usedWhenSent) => decision switch
        {
            DecisionSource.AsOwner => this with { Used = Used + permits },
            DecisionSource.OwnerUnreachable =>
                this with { Used = Used + permits, Estimate = CountFor(decision) + permits },

            // A count that arrived after the request was sent may already include it.
            _ => this with { Estimate = Math.Max(Estimate, Math.Min(Used, usedWhenSent)) + permits },
        };
    }
}

/// <summary>
/// Why this instance decides a rate-limited request itself: as the key's owner, or because the owner is unavailable. An
/// instance that knows that the limit is reached also decides as the owner.
/// </summary>
internal enum DecisionSource
{
    AsOwner,
    OwnerUnreachable,
    OwnerTimedOut,
}
