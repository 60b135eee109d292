namespace NodeGroups.Protocol.Membership;

/// <summary>The first moments of a node, in which members that already run can find it by their
/// <see cref="SeedSearch"/>. Meanwhile it starts no cluster, neither alone nor with other joining nodes.</summary>
/// <remarks>A running member first sends a ping, and a joining node its table. Released nodes do so, too.</remarks>
internal sealed class ListeningPhase(TimeSpan duration)
{
    private readonly HashSet<NodeId> _running = [];

    /// <summary>When the phase would end without <see cref="Hold"/>; null if it is not held.</summary>
    private MonotonicTime? _usualEnd;

    /// <summary>Whether the phase lasts.</summary>
    public bool IsActive => !Deadline.IsNever;

    /// <summary>When the phase ends unless the node has joined by then.</summary>
    public MonotonicTime Deadline { get; private set; } = MonotonicTime.Never;

    /// <summary>Starts the phase, unless its duration is zero.</summary>
    public void Start(MonotonicTime now) => Deadline = duration > TimeSpan.Zero ? now + duration : MonotonicTime.Never;

    /// <summary>Lets the phase last until a time, unless it is released before.</summary>
    public void Hold(MonotonicTime until)
    {
        if (IsActive)
        {
            _usualEnd ??= Deadline;
            Deadline = MonotonicTime.Max(Deadline, until);
        }
    }

    /// <summary>Ends a hold. If the usual time is over, it starts again, so that running members can answer.</summary>
    public void Release(MonotonicTime now)
    {
        if (_usualEnd is { } end)
        {
            Deadline = now < end ? end : now + duration;
            _usualEnd = null;
        }
    }

    /// <summary>Records a ping, which shows that its sender is a running member.</summary>
    public void OnPing(NodeId sender, MonotonicTime now)
    {
        if (IsActive && _running.Count < SyncServer.WaitingLimit && _running.Add(sender) && _running.Count == 1)
        {
            // The member's table follows.
            Deadline = now + duration;
            _usualEnd = null;
        }
    }

    /// <summary>Returns whether a node is a running member that has found this one during the phase.</summary>
    public bool IsRunning(NodeId node) => _running.Contains(node);

    /// <summary>Ends the phase.</summary>
    public void End()
    {
        _running.Clear();
        _usualEnd = null;
        Deadline = MonotonicTime.Never;
    }
}
