namespace NodeGroups.Protocol.Membership;

/// <summary>The state of one running probe, which checks whether a member is alive: first with a direct ping, and then
/// through other members, called helpers.</summary>
internal sealed class Probe(
    uint sequence, Peer target, MonotonicTime started, MembershipSettings settings, int timeoutMultiplier)
{
    public MonotonicTime Started { get; } = started;

    /// <summary>Identifies the probe in its answers.</summary>
    public uint Sequence { get; } = sequence;

    public Peer Target { get; } = target;

    /// <summary>When the direct ping times out, and helpers are asked to ping the target.</summary>
    public MonotonicTime DirectDeadline { get; } = started + (settings.ProbeTimeout * timeoutMultiplier);

    /// <summary>When the probe fails.</summary>
    public MonotonicTime EndDeadline { get; private set; } = started + (settings.ProbeInterval * timeoutMultiplier);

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

    /// <summary>How long the probe has been extended since the target's last data. This time counts toward the target's
    /// time to refute a suspicion.</summary>
    public TimeSpan Overtime { get; set; }

    /// <summary>Whether another node has reported the target dead meanwhile.</summary>
    public bool IsReportedDead { get; set; }

    /// <summary>Whether the ping was repeated because its connection had ended.</summary>
    public bool IsRepeated { get; set; }

    /// <summary>The number of helpers that could not reach the target either.</summary>
    public int Confirmations { get; set; }

    /// <summary>The number of helpers whose connection the target refused.</summary>
    public int Refusals { get; set; }

    /// <summary>When the next step is due.</summary>
    public MonotonicTime Deadline => IsIndirect ? EndDeadline : DirectDeadline;

    /// <summary>Lets the probe last another interval.</summary>
    public void Postpone(MonotonicTime now)
    {
        EndDeadline = now + settings.ProbeInterval;
        HasSeenData = false;
    }

    /// <summary>Extends the probe to the given number of intervals from its start. Returns false if it already lasts
    /// that long.</summary>
    public bool TryExtend(int intervals)
    {
        MonotonicTime before = EndDeadline;
        EndDeadline = MonotonicTime.Max(before, Started + (settings.ProbeInterval * intervals));
        return EndDeadline > before;
    }
}
