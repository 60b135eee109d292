using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>
/// The invariant that no process both delivers a rumor and reports it as lost, or reports it as lost twice.
/// </summary>
internal sealed class DeliveredOrLost : IInvariant
{
    private readonly Dictionary<(NodeId Receiver, GroupName Group, NodeId Origin), Numbers> _streams = [];

    public string Name => "delivered or lost";

    public string? Observe(Observation observation) => observation switch
    {
        RumorDelivered delivered => Deliver(delivered.Receiver, delivered.Rumor.Id),
        LossReported loss => Lose(loss),
        _ => null,
    };

    private string? Deliver(NodeId receiver, RumorId rumor)
    {
        Numbers numbers = NumbersOf(receiver, rumor);
        numbers.Delivered.Add(rumor.Sequence, rumor.Sequence);
        return numbers.Lost.Overlaps(rumor.Sequence, rumor.Sequence)
            ? $"{receiver.ToShortString()} got {rumor}, which it had reported as lost."
            : null;
    }

    private string? Lose(LossReported loss)
    {
        string report = $"{loss.Receiver.ToShortString()} reported {loss.Count} from {loss.First} as lost";
        if (loss.Count < 1)
        {
            return $"{report}, which is not a valid loss.";
        }

        Numbers numbers = NumbersOf(loss.Receiver, loss.First);
        ulong first = loss.First.Sequence;
        ulong last = first + (ulong)(loss.Count - 1);
        if (numbers.Lost.Overlaps(first, last))
        {
            return $"{report}, and so at least one of them twice.";
        }

        numbers.Lost.Add(first, last);
        return numbers.Delivered.Overlaps(first, last) ? $"{report}, but had delivered at least one of them." : null;
    }

    private Numbers NumbersOf(NodeId receiver, RumorId rumor)
    {
        if (!_streams.TryGetValue((receiver, rumor.Group, rumor.Origin), out Numbers? numbers))
        {
            _streams.Add((receiver, rumor.Group, rumor.Origin), numbers = new Numbers(new Ranges(), new Ranges()));
        }

        return numbers;
    }

    private sealed record Numbers(Ranges Delivered, Ranges Lost);

    /// <summary>A set of sequence numbers, stored as ranges. It stays small when they are added in order.</summary>
    private sealed class Ranges
    {
        private readonly List<(ulong First, ulong Last)> _ranges = [];

        public void Add(ulong first, ulong last)
        {
            if (_ranges.Count > 0 && _ranges[^1].Last + 1 == first)
            {
                _ranges[^1] = (_ranges[^1].First, last);
            }
            else
            {
                _ranges.Add((first, last));
            }
        }

        public bool Overlaps(ulong first, ulong last) =>
            _ranges.Exists(range => range.First <= last && first <= range.Last);
    }
}
