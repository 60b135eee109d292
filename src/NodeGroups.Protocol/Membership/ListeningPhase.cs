namespace NodeGroups.Protocol.Membership;

/// <summary>The first moments of a node, in which members that already run can find it by their
/// <see cref="SeedSearch"/>. Meanwhile it starts no cluster, neither alone nor with other joining nodes.</summary>
/// <remarks>A running member first sends a ping, and a joining node its table. Released nodes do so, too.</remarks>
internal sealed class ListeningPhase(TimeSpan duration)
{
    private readonly HashSet<NodeId> _running = [];

    /// <summary>Whether the phase lasts.</summary>
    public bool IsActive => !Deadline.IsNever;

    /// <summary>When the phase ends unless the node has joined by then.</summary>
    public MonotonicTime Deadline { get; private set; } = MonotonicTime.Never;

    /// <summary>Starts the phase, unless its duration is zero.</summary>
    public void Start(MonotonicTime now) => Deadline = duration > TimeSpan.Zero ? now + duration : MonotonicTime.Never;

    /// <summary>Records a ping, which shows that its sender is a running member.</summary>
    public void OnPing(NodeId sender, MonotonicTime now)
    {
        if (IsActive && _running.Count < SyncServer.WaitingLimit && _running.Add(sender) && _running.Count == 1)
        {
            // The member's table follows.
            Deadline = now + duration;
        }
    }

    /// <summary>Returns whether a node is a running member that has found this one during the phase.</summary>
    public bool IsRunning(NodeId node) => _running.Contains(node);

    /// <summary>Ends the phase.</summary>
    public void End()
    {
        _running.Clear();
        Deadline = MonotonicTime.Never;
    }
}
