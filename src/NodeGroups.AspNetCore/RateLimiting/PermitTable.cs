using NodeGroups.Transport;

namespace NodeGroups.RateLimiting;

/// <summary>The counts that an instance knows: those of its own keys, and the last answers for the others. Thread-safe.</summary>
/// <param name="clock">The clock.</param>
/// <param name="onFull">Is called when a key has to share a counter, at most once a minute.</param>
internal sealed class PermitTable(TimeProvider clock, Action onFull)
{
    /// <summary>They take about 10 MiB.</summary>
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

    /// <summary>Returns the count of a key, unless it shares a counter. That one's count is no fact about the key.</summary>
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

    public PermitAnswer Take(PermitRequest request) => Update(request.Known, request.Permits, request.Limit);

    /// <summary>Takes the count of another instance. The higher one wins, so counts may arrive twice and in any order.</summary>
    public void Merge(PermitCount count) => Update(count, permits: 0, limit: 0);

    /// <summary>Returns whether a count has ended about when the present window began. Its way has delayed that end, by at most
    /// an answer and a request.</summary>
    private static bool IsOfEarlierWindow(PermitCount count, TimeSpan presentTimeLeft)
    {
        TimeSpan overlap = count.TimeLeft + (count.Key.Window - presentTimeLeft);
        return overlap < count.Key.Window / 2 && overlap < 2 * PermitMethods.TakeTimeout;
    }

    private PermitAnswer Update(PermitCount known, int permits, int limit)
    {
        PermitAnswer answer;
        bool isShared;
        lock (_lock)
        {
            TimeSpan now = Now;
            Prune(now);
            (Dictionary<PermitKey, Window> table, PermitKey place) = FindPlace(known.Key, now);
            (int used, TimeSpan end) = table.TryGetValue(place, out Window count) && count.End > now ? count : new Window(0, now + known.Key.Window);
            if (known.Used > used && known.TimeLeft > TimeSpan.Zero && (used == 0 || !IsOfEarlierWindow(known, end - now)))
            {
                (used, end) = (known.Used, used == 0 ? now + known.TimeLeft : end);
            }

            bool isGranted = Math.Max(permits, 1) <= limit - used;
            used += isGranted ? permits : 0;
            if (used > 0)
            {
                table[place] = new Window(used, end);
            }

            answer = new PermitAnswer(isGranted, new PermitCount(known.Key, used, end - now));
            isShared = table == _shared;
        }

        if (isShared && _warnings.TryAcquire())
        {
            onFull();
        }

        return answer;
    }

    /// <summary>A key stays with its shared counter while that runs, even if the table has room again. It would otherwise get
    /// its permits twice.</summary>
    private (Dictionary<PermitKey, Window> Table, PermitKey Place) FindPlace(PermitKey key, TimeSpan now)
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
            foreach ((PermitKey key, (_, TimeSpan end)) in table)
            {
                if (end <= now)
                {
                    table.Remove(key);
                }
            }
        }
    }

    private readonly record struct Window(int Used, TimeSpan End);
}
