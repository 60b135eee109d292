using NodeGroups.Protocol;

namespace NodeGroups.Testing;

/// <summary>A host's place in the network. It outlives the host's processes. The network's lock guards it.</summary>
internal sealed class Endpoint(NodeAddress address, Uplink uplink)
{
    public NodeAddress Address => address;

    public Uplink Uplink => uplink;

    /// <summary>Gets or sets how late the host's process receives frames and runs timers.</summary>
    public TimeSpan Lag { get; set; }

    /// <summary>Gets or sets how long frames and queued work wait for a thread of the host's pool.</summary>
    public TimeSpan Starvation { get; set; }

    /// <summary>Gets or sets the transport that listens here; null if connections are refused.</summary>
    public TestTransport? Listener { get; set; }

    /// <summary>Gets or sets whether nothing answers here: the machine has crashed, or its process is paused.</summary>
    public bool IsSilent { get; set; }

    /// <summary>Gets the endpoints to which nothing gets from here, each with the time at which its cut started.
    /// </summary>
    public Dictionary<Endpoint, TimeSpan> Cuts { get; } = [];

    public bool Reaches(Endpoint target) => !target.IsSilent && !Cuts.ContainsKey(target);
}
