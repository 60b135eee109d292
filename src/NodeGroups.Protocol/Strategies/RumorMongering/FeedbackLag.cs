using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Estimates how long feedback (replies that a member already had the rumor) keeps arriving after rumor
/// mongering has stopped sending a rumor.</summary>
/// <remarks>
/// Late feedback means that each round during the lag sent a needless copy. In a stream, those copies delay the
/// feedback further, so the strategy lengthens its round interval to this lag.
/// </remarks>
internal struct FeedbackLag
{
    /// <summary>A lag decays linearly, and reaches zero after this multiple of its length.</summary>
    private const int DecayFactor = 8;

    /// <summary>
    /// The longest lag that counts. Later feedback comes from a member that was paused, and does not indicate a queue.
    /// </summary>
    private static readonly TimeSpan s_longest = TimeSpan.FromSeconds(1);

    private MonotonicTime _forgottenAt;

    public void Record(TimeSpan lag, MonotonicTime now) =>
        _forgottenAt = MonotonicTime.Max(_forgottenAt, now + (DecayFactor * TimeSpan.Min(lag, s_longest)));

    public readonly TimeSpan FindAt(MonotonicTime now) => (_forgottenAt - now) / DecayFactor;
}
