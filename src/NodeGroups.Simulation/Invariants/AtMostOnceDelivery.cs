using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>The invariant that each simulated process delivers a rumor to its application at most once.</summary>
internal sealed class AtMostOnceDelivery : IInvariant
{
    private readonly HashSet<(NodeId Receiver, RumorId Rumor)> _delivered = [];

    public string Name => "at-most-once delivery";

    public string? Observe(Observation observation) =>
        observation is RumorDelivered delivered && !_delivered.Add((delivered.Receiver, delivered.Rumor.Id))
            ? $"{delivered.Receiver.ToShortString()} got {delivered.Rumor.Id} twice."
            : null;
}
