namespace NodeGroups.Simulation.Spread;

/// <summary>
/// The state and statistics of one retained rumor across all nodes of a gossip simulation (<see cref="EngineTrial"/>).
/// </summary>
internal sealed class RumorSlot(int nodes)
{
    private readonly int[] _sends = new int[nodes];

    /// <summary>Gets the strategy's bits, by node.</summary>
    public ulong[] States { get; } = new ulong[nodes];

    public ushort[] Hops { get; } = new ushort[nodes];

    /// <summary>Gets the rumor's number; −1 while the slot is empty.</summary>
    public int Rumor { get; private set; } = -1;

    public RumorId Id { get; private set; }

    /// <summary>Gets or sets the route that its origin has chosen for all nodes that forward it.</summary>
    public uint Route { get; set; }

    /// <summary>Gets the tick at which it was published.</summary>
    public long Published { get; private set; }

    /// <summary>Gets or sets the number of nodes that have it.</summary>
    public int Informed { get; set; }

    /// <summary>Gets or sets the tick at which the last node received it.</summary>
    public long LastInformed { get; set; }

    /// <summary>Gets or sets the maximum number of hops.</summary>
    public int LastHop { get; set; }

    public long PayloadSends { get; set; }

    /// <summary>Gets or sets the messages without payload that were sent about it.</summary>
    public long ControlSends { get; set; }

    public long Bytes { get; set; }

    /// <summary>Gets the copies sent by the busiest node.</summary>
    public int BusiestSends { get; private set; }

    /// <summary>Takes the slot for a rumor.</summary>
    public void Begin(int rumor, in RumorId id, long now)
    {
        Array.Clear(_sends);
        Array.Clear(States);
        Rumor = rumor;
        Id = id;
        Route = 0;
        Published = now;
        LastInformed = now;
        Informed = 0;
        LastHop = 0;
        PayloadSends = 0;
        ControlSends = 0;
        Bytes = 0;
        BusiestSends = 0;
    }

    public void End() => Rumor = -1;

    public SpreadTrial ToResult(long now, bool isComplete)
    {
        double timeToAll = (double)(LastInformed - Published) / LatencyTable.TicksPerUnit;
        double time = (double)(now - Published) / LatencyTable.TicksPerUnit;
        int roundsToAll = isComplete ? (int)Math.Ceiling(timeToAll) : -1;
        return new SpreadTrial(
            Informed, roundsToAll, (int)Math.Ceiling(time), PayloadSends, ControlSends, BusiestSends)
        {
            TimeToAll = isComplete ? timeToAll : -1,
            LastHop = LastHop,
            Bytes = Bytes,
        };
    }

    public void CountSend(int node)
    {
        PayloadSends++;
        BusiestSends = Math.Max(BusiestSends, ++_sends[node]);
    }
}
