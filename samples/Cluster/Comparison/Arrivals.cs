using System.Diagnostics;

namespace Cluster.Comparison;

/// <summary>Records how many members one message has reached, and when it reached the last of them.</summary>
internal sealed class Arrivals(int members)
{
    private readonly Lock _lock = new();
    private readonly long _start = Stopwatch.GetTimestamp();
    private readonly TaskCompletionSource _everywhere = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly HashSet<int> _reached = [];
    private TimeSpan _last;

    /// <summary>Gets a task that completes when all members have the message.</summary>
    public Task Everywhere => _everywhere.Task;

    public void Record(int member)
    {
        lock (_lock)
        {
            _reached.Add(member);
            _last = Stopwatch.GetElapsedTime(_start);
            if (_reached.Count == members)
            {
                _everywhere.TrySetResult();
            }
        }
    }

    public Outcome ToOutcome(int copies)
    {
        lock (_lock)
        {
            return new Outcome(_last.TotalMilliseconds, _reached.Count, copies);
        }
    }
}
