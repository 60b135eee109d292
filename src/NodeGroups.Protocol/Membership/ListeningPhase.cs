namespace NodeGroups.Protocol.Membership;

/// <summary>The first moments of a node, in which members that already run can find it by their
/// <see cref="SeedSearch"/>. Meanwhile it starts no cluster, neither alone nor with other joining nodes.</summary>
/// <remarks>A running member first sends a ping, and a joining node its table. Released nodes do so, too.</remarks>
internal sealed class ListeningPhase(TimeSpan duration)
{
    private readonly List<(Peer From, Sync Request)> _held = [];
    private readonly HashSet<NodeId> _running = [];

    /// <summary>Whether the phase lasts.</summary>
    public bool IsActive => !Deadline.IsNever;

    /// <summary>When the phase ends unless the node has joined by then.</summary>
    public MonotonicTime Deadline { get; private set; } = MonotonicTime.Never;

    /// <summary>Starts the phase, unless its duration is zero.</summary>
    public void Start(MonotonicTime now) => Deadline = duration > TimeSpan.Zero ? now + duration : MonotonicTime.Never;

    /// <summary>Keeps a message for the end of the phase if it is a request to join.</summary>
    public bool TryHold(in Peer from, MembershipMessage message, MonotonicTime now)
    {
        if (!IsActive || _held.Count + _running.Count >= SyncServer.WaitingLimit)
        {
            return false;
        }

        if (message is Ping && _running.Add(from.Id) && _running.Count == 1)
        {
            // The member's table follows.
            Deadline = now + duration;
        }

        if (message is not Sync { IsRequest: true, IsLast: true, Updates.Count: 1 } request
            || _running.Contains(from.Id))
        {
            return false;
        }

        Forget(from.Id);
        _held.Add((from, request));
        return true;
    }

    /// <summary>Drops the request of a node.</summary>
    public void Forget(NodeId node) => _held.RemoveAll(held => held.From.Id == node);

    /// <summary>Ends the phase.</summary>
    /// <returns>The requests that have waited.</returns>
    public (Peer From, Sync Request)[] End()
    {
        (Peer, Sync)[] held = [.. _held];
        _held.Clear();
        _running.Clear();
        Deadline = MonotonicTime.Never;
        return held;
    }
}
