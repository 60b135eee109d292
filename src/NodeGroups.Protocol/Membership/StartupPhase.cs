namespace NodeGroups.Protocol.Membership;

/// <summary>
/// The quiet first phase of a node that starts together with many others, such as a child process. The node exchanges
/// member records only with its sponsor, the node through which it joined, until it is introduced to the other members
/// or a timeout expires.
/// </summary>
internal sealed class StartupPhase(TimeSpan limit)
{
    private Peer? _sponsor;

    /// <summary>Whether the phase is active. It starts before the node has joined.</summary>
    public bool IsAwaitingIntroduction => !Deadline.IsNever;

    /// <summary>The node through which this one joined; null once the phase is over.</summary>
    public Peer? Sponsor => IsAwaitingIntroduction ? _sponsor : null;

    /// <summary>When the phase ends without an introduction.</summary>
    public MonotonicTime Deadline { get; private set; } = MonotonicTime.Never;

    /// <summary>Starts the phase, unless its limit is zero.</summary>
    public void Start(MonotonicTime now) => Deadline = limit > TimeSpan.Zero ? now + limit : MonotonicTime.Never;

    /// <summary>Records through which node this one joined.</summary>
    public void OnJoined(in Peer sponsor) => _sponsor = sponsor;

    public void End() => Deadline = MonotonicTime.Never;
}
