using NodeGroups.Protocol;

namespace NodeGroups.Testing;

/// <summary>A host's place in the network. It outlives the host's processes. The network's lock guards it.</summary>
internal sealed class Endpoint(NodeAddress address)
{
    public NodeAddress Address => address;

    /// <summary>Gets or sets the transport that listens here; null if connections are refused.</summary>
    public TestTransport? Listener { get; set; }

    /// <summary>Gets or sets whether nothing answers here: the machine has crashed, or its process is paused.</summary>
    public bool IsSilent { get; set; }

    /// <summary>Gets the endpoints to which nothing gets from here.</summary>
    public HashSet<Endpoint> Cuts { get; } = [];

    public bool Reaches(Endpoint target) => !target.IsSilent && !Cuts.Contains(target);
}
