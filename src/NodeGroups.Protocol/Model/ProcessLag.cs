namespace NodeGroups.Protocol;

/// <summary>
/// Describes how late this node's own process runs its timers and queued work. The default value means no lag.
/// </summary>
/// <remarks>
/// In a starved process, replies wait in the thread pool's queue while timeouts expire. The protocol uses this value to
/// avoid blaming peers for that delay.
/// </remarks>
/// <param name="Delay">The longest recent wait of a timer or a work item; zero if none was noticeable.</param>
/// <param name="Duration">How long such waits have kept recurring; zero for a single wait.</param>
/// <param name="TimeSinceLast">The time since the last such wait ended.</param>
internal readonly record struct ProcessLag(TimeSpan Delay, TimeSpan Duration, TimeSpan TimeSinceLast = default)
{
    /// <summary>
    /// A request and its reply pass through the thread pool's queue up to eight times, and the waits vary.
    /// </summary>
    private const int DelaysPerExchange = 16;

    /// <summary>A safety factor, because a period of lag is detected only some time after it starts.</summary>
    private const int DurationMargin = 4;

    private static readonly TimeSpan s_slowDuration = TimeSpan.FromSeconds(3);

    /// <summary>Gets the shortest delay at which <see cref="IsLate"/> is true.</summary>
    public static TimeSpan LateDelay { get; } = TimeSpan.FromMilliseconds(200);

    /// <summary>Gets whether the delay alone can make a peer seem silent for a second.</summary>
    public bool IsLate => Delay >= LateDelay;

    /// <summary>
    /// Gets whether the lag has lasted longer than a brief load spike, so that other nodes should avoid this node.
    /// </summary>
    public bool IsSlow => Duration >= s_slowDuration;

    /// <summary>Gets the longest silence of a peer that the delays can explain.</summary>
    /// <remarks>The allowance is finite, so that a node that always lags still detects dead peers.</remarks>
    public TimeSpan Allowance => TimeSpan.Min(Delay * DelaysPerExchange, (Duration + Delay) * DurationMargin);

    /// <summary>
    /// Returns whether a peer's reply may only be waiting in this process, so that the peer's silence proves nothing. A
    /// lag that ended before the silence started does not explain it.
    /// </summary>
    public bool Explains(TimeSpan silence) =>
        silence < Allowance && silence < (silence - TimeSinceLast) * DurationMargin;
}
