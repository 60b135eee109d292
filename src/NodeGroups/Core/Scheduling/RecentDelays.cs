using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Tracks the longest recent delay of a process, as the maximum of a sliding window.</summary>
/// <remarks>Each delay that makes the process late counts for the whole retention time, even if a longer one expires
/// first. Otherwise a starved process could forget its lag for a moment, and blame its peers. A shorter delay expires
/// with a longer one, so that a process that is only busy counts as lagging no longer than necessary.</remarks>
/// <param name="retention">How long a delay counts.</param>
internal sealed class RecentDelays(TimeSpan retention)
{
    /// <summary>The list never grows, because delays are also recorded while the heap is exhausted.</summary>
    private const int Capacity = 16;

    /// <summary>The delays that can still become the longest. Each is shorter and more recent than the one
    /// before.</summary>
    private readonly List<(TimeSpan Delay, TimeSpan At)> _candidates = new(Capacity);

    public TimeSpan Longest => _candidates.Count > 0 ? _candidates[0].Delay : TimeSpan.Zero;

    /// <summary>Records a delay that has just ended, and removes those that have expired.</summary>
    public void Add(TimeSpan delay, TimeSpan now)
    {
        while (_candidates.Count > 0 && now - _candidates[0].At >= retention)
        {
            _candidates.RemoveAt(0);
        }

        while (_candidates.Count > 0 && _candidates[^1].Delay <= delay)
        {
            _candidates.RemoveAt(_candidates.Count - 1);
        }

        if (_candidates.Count > 0 && delay < ProcessLag.LateDelay)
        {
            return;
        }

        if (_candidates.Count < Capacity)
        {
            _candidates.Add((delay, now));
        }
        else
        {
            _candidates[^1] = (_candidates[^1].Delay, now);
        }
    }
}
