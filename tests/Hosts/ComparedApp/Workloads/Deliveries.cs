namespace NodeGroups.ComparedApp;

/// <summary>A workload whose operations have to reach all instances of the group.</summary>
internal abstract class Deliveries(ScenarioRun run, Load load) : Workload(run, load)
{
    /// <summary>The seconds after which a delivery counts as late.</summary>
    private const double LateAfter = 0.05;

    private readonly Dictionary<int, (Instance Sender, double At)> _sent = [];
    private readonly List<int> _accepted = [];
    private readonly Dictionary<(Instance Receiver, int Number), int> _copies = [];
    private int _timedDeliveries;
    private int _lateDeliveries;

    public sealed override async Task PerformAsync(Instance instance, int number)
    {
        byte[] payload = new byte[Load.Bytes];
        BitConverter.TryWriteBytes(payload, number);
        _sent[number] = (instance, Run.Now);
        await SendAsync(instance, payload);
        _accepted.Add(number);
    }

    /// <summary>A message is due where an instance ran from a second before it until five seconds after it, unless its
    /// sender was killed at once.</summary>
    public override void Finish()
    {
        Count("late-percent", 100.0 * _lateDeliveries / Math.Max(1, _timedDeliveries));
        List<Instance> receivers = Run.Instances.FindAll(one => Run.Scenario.IsIn(Load.Group, one.Member));
        foreach (int number in _accepted)
        {
            (Instance sender, double at) = _sent[number];
            if (!sender.WasKilled || sender.EndedAt > at + 1)
            {
                Count("missing", receivers.Count(one => one.RunsThroughout(at - 1, at + 5)
                    && _copies.GetValueOrDefault((one, number)) < CountReaders(one, sender)));
            }
        }
    }

    protected abstract Task SendAsync(Instance instance, byte[] payload);

    protected virtual int CountReaders(Instance receiver, Instance sender) => 1;

    protected void OnReceived(Instance receiver, ReadOnlySpan<byte> payload)
    {
        int number = BitConverter.ToInt32(payload);
        (Instance sender, double at) = _sent[number];
        int copies = _copies[(receiver, number)] = _copies.GetValueOrDefault((receiver, number)) + 1;
        if (copies == 1 && receiver != sender && !receiver.IsImpaired && !sender.IsImpaired && receiver.ReadyAt < at)
        {
            Run.Measures.AddTime($"{Load.Name}.delivery", Run.Now - at);
            _timedDeliveries++;
            _lateDeliveries += Run.Now - at > LateAfter ? 1 : 0;
        }
    }
}
