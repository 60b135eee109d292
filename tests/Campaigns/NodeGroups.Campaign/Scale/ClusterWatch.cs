using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace NodeGroups.Campaign;

/// <summary>Ends a run when a node declares a member dead that it should reach, and notes whom each node
/// probes.</summary>
internal sealed class ClusterWatch(Coverage counts) : IInvariant
{
    private readonly Dictionary<NodeId, HashSet<NodeId>> _probed = [];
    private long _opened;

    public string Name => "no false death";

    /// <summary>Gets or sets whether one node may declare another dead.</summary>
    public Func<NodeId, NodeId, bool> MayLose { get; set; } = static (_, _) => false;

    /// <summary>Gets the frame that has opened the latest connection.</summary>
    public MessageHandled? Opening { get; private set; }

    /// <summary>Returns the members that a node has probed since <see cref="ForgetProbes"/>.</summary>
    public HashSet<NodeId> ProbedBy(NodeId node) => _probed.GetValueOrDefault(node) ?? [];

    public void ForgetProbes() => _probed.Clear();

    public string? Observe(Observation observation)
    {
        if (observation is MessageHandled frame && _opened != counts.ConnectionsOpened)
        {
            (_opened, Opening) = (counts.ConnectionsOpened, frame);
        }

        if (observation is MessageHandled { Message: Ping } probe)
        {
            _probed.TryAdd(probe.From.Id, []);
            _probed[probe.From.Id].Add(probe.Receiver);
        }

        return observation is ViewChanged view
            && view.Change.Failed.FirstOrDefault(member => !MayLose(view.Observer, member.Id)) is { } lost
                ? $"{view.Observer} has declared {lost.Name} dead."
                : null;
    }
}
