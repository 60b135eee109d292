namespace NodeGroups.Protocol.Membership;

/// <summary>A running check whether a member answers.</summary>
internal sealed class Probe(
    uint sequence, Peer target, MonotonicTime started, MembershipSettings settings, int patience)
{
    /// <summary>When it started.</summary>
    public MonotonicTime Started { get; } = started;

    /// <summary>Identifies the probe in its answers.</summary>
    public uint Sequence { get; } = sequence;

    /// <summary>The member.</summary>
    public Peer Target { get; } = target;

    /// <summary>When helpers are requested.</summary>
    public MonotonicTime DirectDeadline { get; } = started + (settings.ProbeTimeout * patience);

    /// <summary>When it fails.</summary>
    public MonotonicTime EndDeadline { get; private set; } = started + (settings.ProbeInterval * patience);

    /// <summary>The helpers that have not answered yet.</summary>
    public List<NodeId> Helpers { get; } = [];

    /// <summary>Whether helpers were requested.</summary>
    public bool IsIndirect { get; set; }

    /// <summary>The number of all helpers requested, those that turned out to be gone included.</summary>
    public int HelpersRequested { get; set; }

    /// <summary>Whether the target refused a connection from this node meanwhile.</summary>
    public bool IsRefused { get; set; }

    /// <summary>Whether data of the target has arrived since the probe started or was postponed.</summary>
    public bool HasSeenData { get; set; }

    /// <summary>How much of its member's time to object it has used up since that was last heard.</summary>
    public TimeSpan Overtime { get; set; }

    /// <summary>Whether another node has reported the target dead meanwhile.</summary>
    public bool IsReportedDead { get; set; }

    /// <summary>Whether the ping was repeated because its connection had ended.</summary>
    public bool IsRepeated { get; set; }

    /// <summary>The number of helpers that could not reach the target either.</summary>
    public int Confirmations { get; set; }

    /// <summary>The number of them whose connection the target refused.</summary>
    public int Refusals { get; set; }

    /// <summary>When the next step is due.</summary>
    public MonotonicTime Deadline => IsIndirect ? EndDeadline : DirectDeadline;

    /// <summary>Lets the probe last another interval.</summary>
    public void Postpone(MonotonicTime now)
    {
        EndDeadline = now + settings.ProbeInterval;
        HasSeenData = false;
    }

    /// <summary>Lets the probe last a number of intervals, if that is longer than it has.</summary>
    public bool TryExtend(int intervals)
    {
        MonotonicTime before = EndDeadline;
        EndDeadline = MonotonicTime.Max(before, Started + (settings.ProbeInterval * intervals));
        return EndDeadline > before;
    }
}
