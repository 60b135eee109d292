using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>What the workloads of all hosts share: the first broken rule, and what only an observer can know.</summary>
/// <param name="cluster">The cluster.</param>
/// <param name="pace">The mean time between two actions of a workload.</param>
internal sealed class Referee(TestCluster cluster, TimeSpan pace)
{
    private readonly Dictionary<string, TimeSpan> _pausedUntil = [];
    private string? _violation;
    private long _lastNumber;

    public TestCluster Cluster => cluster;

    public Random Random => cluster.Random;

    /// <summary>Gets or sets the time since which there has been no fault and all views agree; null during
    /// faults.</summary>
    public TimeSpan? CalmSince { get; set; }

    /// <summary>Returns a number that no other call, message or configuration has.</summary>
    public long NextNumber() => ++_lastNumber;

    public TimeSpan Draw(double fromSeconds, double toSeconds) =>
        TimeSpan.FromMilliseconds(Random.Next((int)(fromSeconds * 1000), (int)(toSeconds * 1000)));

    /// <summary>Draws a number with three decimals, so that each order of magnitude is as likely.</summary>
    public double DrawLogarithmic(double from, double to) => Math.Round(from * Math.Pow(to / from, Random.NextDouble()), 3);

    public TimeSpan DrawPace() => Draw(0, 2 * pace.TotalSeconds);

    public T Choose<T>(IReadOnlyList<T> items) => items[Random.Next(items.Count)];

    /// <summary>Returns whether there has been no fault since a time.</summary>
    public bool IsCalmSince(TimeSpan time) => CalmSince <= time;

    public void OnPaused(string host, TimeSpan duration) =>
        _pausedUntil[host] = TimeSpan.FromTicks(
            Math.Max(_pausedUntil.GetValueOrDefault(host).Ticks, (cluster.Elapsed + duration).Ticks));

    /// <summary>Returns whether a host has been paused since a time, so that its timers may have been late.</summary>
    public bool WasPausedSince(string host, TimeSpan time) =>
        _pausedUntil.TryGetValue(host, out TimeSpan until) && until >= time;

    /// <summary>Records a broken rule. It does not throw, as the library would catch that in a handler.</summary>
    public void Report(string violation) => _violation ??= violation;

    /// <returns>True.</returns>
    /// <exception cref="InvalidOperationException">A rule was broken.</exception>
    public bool AllRulesHold() => _violation is null ? true : throw new InvalidOperationException(_violation);
}
