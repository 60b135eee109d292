using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>For how long feedback has lately kept coming after it had ended a rumor.</summary>
/// <remarks>Each round within that time has sent a needless copy. In a stream, those copies delay the feedback further, so
/// the rounds have to slow down.</remarks>
internal struct FeedbackLag
{
    /// <summary>A lag fades evenly, and is forgotten after so many times its length.</summary>
    private const int Memory = 8;

    /// <summary>Later feedback comes from a member that has paused, and shows no queue.</summary>
    private static readonly TimeSpan s_longest = TimeSpan.FromSeconds(1);

    private MonotonicTime _forgottenAt;

    public void Record(TimeSpan lag, MonotonicTime now) =>
        _forgottenAt = MonotonicTime.Max(_forgottenAt, now + (Memory * TimeSpan.Min(lag, s_longest)));

    public readonly TimeSpan FindAt(MonotonicTime now) => (_forgottenAt - now) / Memory;
}
