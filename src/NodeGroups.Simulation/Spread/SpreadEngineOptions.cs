using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>Settings for strategies of the library, or your own, in the spread model: repair, view and number of
/// rumors. Used only with <see cref="SpreadOptions.Code"/>.</summary>
/// <remarks>Immutable; checked by <see cref="SpreadOptions.Validate"/>. Times without a unit are in mean
/// latencies.</remarks>
public sealed record SpreadEngineOptions
{
    /// <summary>The maximum number of rumors retained at a time: 64. A further one replaces the oldest.</summary>
    public const int RetainedRumorsLimit = 64;

    /// <summary>The largest number of rumors in one trial: 1,000,000.</summary>
    public const int RumorLimit = 1_000_000;

    /// <summary>Gets whether nodes repair by digests, as real nodes do.</summary>
    /// <value>The default is true. False measures the strategy alone.</value>
    public bool Repair { get; init; } = true;

    /// <summary>Gets whether only the first phase runs, in which nodes send copies without a request. They send no
    /// announcements, requests or digests, and do not repair.</summary>
    /// <value>The default is false. <see cref="GossipPlan.EagerReliability"/> predicts this phase.</value>
    public bool EagerOnly { get; init; }

    /// <summary>Gets the length of one mean latency, to which the intervals of strategies and repair refer.</summary>
    /// <value>1 microsecond to 1 hour; the default is 50 milliseconds.</value>
    public TimeSpan MeanLatency { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>Gets the timing of repair. Its retention also ends a trial.</summary>
    /// <value>The defaults of the library.</value>
    public GossipSettings Gossip { get; init; } = new();

    /// <summary>Gets the time after which the dead nodes leave the view of all live nodes.</summary>
    /// <value>Not negative; null, the default, for never.</value>
    public double? NoticedAfter { get; init; }

    /// <summary>Gets the number of rumors published one after another.</summary>
    /// <value>1 to <see cref="RumorLimit"/>; the default is 1.</value>
    public int Rumors { get; init; } = 1;

    /// <summary>Gets the number of first rumors that are not measured, such as those that build a tree.</summary>
    /// <value>0 to <see cref="Rumors"/> − 1; the default is 0.</value>
    public int WarmUp { get; init; }

    /// <summary>Gets the number of nodes that publish in turn.</summary>
    /// <value>1 to the number of live nodes; the default is 1.</value>
    public int Senders { get; init; } = 1;

    /// <summary>Gets the time from one rumor to the next.</summary>
    /// <value>Above 0; the default is 1.</value>
    public double Interval { get; init; } = 1;

    /// <summary>Gets the number of bytes that one node can send per second. Further messages wait.</summary>
    /// <value>At least 1; null, the default, for no limit.</value>
    public double? UploadBytesPerSecond { get; init; }

    internal void Check(SpreadOptions options, Action<bool, FormattableString> require)
    {
        TimeSpan latency = MeanLatency;
        require(
            latency >= TimeSpan.FromMicroseconds(1) && latency <= TimeSpan.FromHours(1),
            $"{nameof(MeanLatency)} must be 1 microsecond to 1 hour, not {latency}");
        require(
            NoticedAfter is not (< 0 or double.NaN),
            $"{nameof(NoticedAfter)} must not be negative, but is {NoticedAfter}");
        require(Rumors is >= 1 and <= RumorLimit, $"{nameof(Rumors)} must be 1 to {RumorLimit}, not {Rumors}");
        require(
            WarmUp >= 0 && WarmUp < Math.Max(1, Rumors),
            $"{nameof(WarmUp)} must be 0 to {Math.Max(1, Rumors) - 1}, not {WarmUp}");
        require(
            Senders >= 1 && Senders <= options.Live,
            $"{nameof(Senders)} must be 1 to {options.Live} (the number of live nodes), not {Senders}");
        require(
            Interval is > 0 and < 1e9,
            $"{nameof(Interval)} must be above 0 and below 1,000,000,000, not {Interval}");
        require(UploadBytesPerSecond is not (< 1 or double.NaN), $"{nameof(UploadBytesPerSecond)} must be at least 1");
        require(
            (long)options.Trials * (Rumors - WarmUp) <= SpreadOptions.TrialLimit,
            $"{nameof(SpreadOptions.Trials)} × measured rumors must be at most {SpreadOptions.TrialLimit}");
        long places = (long)options.Nodes * Math.Min(Rumors, RetainedRumorsLimit);
        require(places <= 1L << 28, $"{nameof(Rumors)} × {nameof(SpreadOptions.Nodes)} must be at most {1L << 28}");
    }
}
