using System.Collections.Concurrent;
using System.Diagnostics;

namespace NodeGroups.Benchmarks.Day;

/// <summary>What happens during one side's day, with the times since its start. Thread-safe.</summary>
internal sealed class Journal
{
    /// <summary>For so long, an instance still counts as impaired after its fault, and one that stops needs no earlier message.</summary>
    public static readonly TimeSpan Moment = TimeSpan.FromSeconds(2);

    /// <summary>A message or an invalidation that takes longer counts as lost. An overloaded machine must not fail the day.</summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(5);

    private readonly long _start = Stopwatch.GetTimestamp();
    private readonly ConcurrentQueue<Outage> _outages = [];

    public TimeSpan Now => Stopwatch.GetElapsedTime(_start);

    public ConcurrentQueue<Sample> Requests { get; } = [];

    public ConcurrentQueue<(TimeSpan Time, string Text)> Warnings { get; } = [];

    /// <summary>Gets the stale and lost results.</summary>
    public ConcurrentQueue<(TimeSpan Time, string Text)> BrokenPromises { get; } = [];

    /// <summary>Gets the CPU time so far and the resident memory, of all instances, the proxy and Redis together.</summary>
    public ConcurrentQueue<(TimeSpan Time, TimeSpan Cpu, long Bytes)> Usage { get; } = [];

    public void Report(string brokenPromise) => BrokenPromises.Enqueue((Now, brokenPromise));

    /// <summary>Counts instances as impaired during a fault, and for a moment after it.</summary>
    /// <param name="ports">Their ports; null for all.</param>
    /// <param name="fault">Makes the fault, and ends it.</param>
    public async Task ImpairAsync(int[]? ports, Func<Task> fault)
    {
        Outage outage = new(ports, Now);
        _outages.Enqueue(outage);
        await fault();
        outage.EndTicks = (Now + Moment).Ticks;
    }

    /// <summary>Returns whether an instance was impaired at any time of a span.</summary>
    public bool WasImpaired(int? port, TimeSpan from, TimeSpan to) =>
        _outages.Any(outage => outage.Overlaps(from, to) && (outage.Ports is null || outage.Ports.Contains(port ?? 0)));

    public bool WasAnyImpaired(TimeSpan from, TimeSpan to) => _outages.Any(outage => outage.Overlaps(from, to));

    private sealed record Outage(int[]? Ports, TimeSpan Start)
    {
        public long EndTicks { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = long.MaxValue;

        public bool Overlaps(TimeSpan from, TimeSpan to) => Start <= to && from.Ticks <= EndTicks;
    }
}

/// <summary>The outcome of a request, or the delivery of a message.</summary>
/// <param name="Due">When the request was due.</param>
/// <param name="End">When it ended.</param>
/// <param name="IsHealthy">Whether it has met no impaired instance.</param>
/// <param name="Failure">Why it has failed; null if it has not.</param>
internal readonly record struct Sample(TimeSpan Due, TimeSpan End, bool IsHealthy, string? Failure = null)
{
    /// <summary>Gets the path of a request.</summary>
    public string Path { get; init; } = "";

    public double Milliseconds => (End - Due).TotalMilliseconds;
}
