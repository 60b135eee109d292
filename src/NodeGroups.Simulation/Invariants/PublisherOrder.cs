using NodeGroups.Delivery;
using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>
/// The invariant that a node delivers the messages of each origin and topic in the order of publication, unless it has
/// chosen <see cref="MessageOrder.Arrival"/>.
/// </summary>
/// <remarks>The guarantee applies to one subscription, so the check restarts when a node leaves the group.</remarks>
internal sealed class PublisherOrder : IInvariant
{
    private readonly Dictionary<(NodeId Receiver, GroupName Group), Dictionary<(NodeId, string), ulong>> _last = [];

    public string Name => "publisher order";

    public string? Observe(Observation observation)
    {
        if (observation is ViewForgotten forgotten)
        {
            _last.Remove((forgotten.Observer, forgotten.Group));
        }

        return observation is RumorDelivered { Order: MessageOrder.Publisher, Rumor.Kind: RumorKind.Message } delivered
            ? Judge(delivered.Receiver, delivered.Rumor)
            : null;
    }

    private string? Judge(NodeId receiver, RumorMessage rumor)
    {
        if (!_last.TryGetValue((receiver, rumor.Group), out Dictionary<(NodeId, string), ulong>? numbers))
        {
            _last.Add((receiver, rumor.Group), numbers = []);
        }

        ulong last = numbers.GetValueOrDefault((rumor.Origin, rumor.Topic));
        numbers[(rumor.Origin, rumor.Topic)] = rumor.Sequence;
        return rumor.Sequence > last
            ? null
            : $"{receiver.ToShortString()} got {rumor.Id} after number {last} on the topic {rumor.Topic}.";
    }
}
