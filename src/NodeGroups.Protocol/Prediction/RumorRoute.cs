namespace NodeGroups.Gossip;

/// <summary>The route that a rumor's origin has chosen. It travels with the payload, so that all members use the same
/// one.</summary>
/// <param name="Strategy">The strategy.</param>
/// <param name="Fanout">The number of members to which each node sends.</param>
internal readonly record struct RumorRoute(PlannedStrategy Strategy, int Fanout)
{
    /// <summary>The largest fan-out of a route, also of one from a peer.</summary>
    public const int FanoutLimit = 16;

    /// <summary>The position of the bits that hold the size of a block of rumors with the same rings.</summary>
    public const int BlockPosition = 9;

    /// <summary>The largest value of these bits.</summary>
    public const uint BlockLimit = 15;

    /// <summary>The route of the first twin tree. To 0.1.1443 and older it is a broadcast, which they do not
    /// forward.</summary>
    private const uint FirstTwin = (uint)PlannedStrategy.Broadcast | (1 << StrategyBits) | (1 << (TwinPosition - 1));
    private const int TwinPosition = 14;
    private const uint TwinMask = 31 << TwinPosition;
    private const int StrategyBits = 4;
    private const int RelaysPosition = 19;
    private const uint RelaysMask = 3;

    /// <summary>One relay in each other zone. The two higher numbers take turns in a saturated stream.</summary>
    private const uint FarRelays = 1;
    private const uint FanoutMask = (1 << (BlockPosition - StrategyBits)) - 1;

    /// <summary>Gets the bits of the value that hold the size of the rumor's block; 0 if it is in none.</summary>
    public uint Block { get; init; }

    /// <summary>Gets the number of the twin tree that the rumor takes; null for any other route.</summary>
    public int? Twin { get; private init; }

    /// <summary>Gets a value indicating whether the rumor reaches other zones through relays.</summary>
    public bool IsRelayed => Relays > 0;

    /// <summary>Gets a value indicating whether the rumor belongs to a saturated stream, whose slices take different
    /// members.</summary>
    public bool IsSliced => Twin is not null || Relays > FarRelays;

    private uint Relays { get; init; }

    /// <summary>Gets the route through relays. To 0.1.1752 and older it is a broadcast, which they do not forward.</summary>
    /// <param name="slice">The slice of a saturated stream, or null. With equal routes, slices would merge into one
    /// frame.</param>
    public static RumorRoute OfRelays(StreamSlice? slice) =>
        new(PlannedStrategy.Broadcast, Fanout: 1) { Relays = FarRelays + (slice is { } one ? 1 + (one.Number % 2) : 0) };

    /// <summary>Gets the route along one of the binary trees that share the upload of a saturated stream.</summary>
    public static RumorRoute OfTwin(int number) => new(PlannedStrategy.Tree, Fanout: 2) { Twin = number };

    /// <summary>Converts the route to a number above 0.</summary>
    public uint ToValue() => Twin is { } twin
        ? FirstTwin | ((uint)twin << TwinPosition)
        : (uint)Strategy | ((uint)Math.Clamp(Fanout, 1, FanoutLimit) << StrategyBits) | Block | (Relays << RelaysPosition);

    /// <summary>Reads a route from a peer; returns false if this build does not know it.</summary>
    public static bool TryRead(ulong value, out RumorRoute route)
    {
        if ((value | TwinMask) == (FirstTwin | TwinMask))
        {
            route = OfTwin((int)(value >> TwinPosition));
            return true;
        }

        PlannedStrategy strategy = (PlannedStrategy)(value & ((1 << StrategyBits) - 1));
        ulong fanout = (value >> StrategyBits) & FanoutMask;
        route = new RumorRoute(strategy, (int)Math.Min(fanout, FanoutLimit))
        {
            Block = (uint)value & (BlockLimit << BlockPosition),
            Relays = strategy == PlannedStrategy.Broadcast ? (uint)(value >> RelaysPosition) & RelaysMask : 0,
        };
        return strategy is PlannedStrategy.Broadcast or PlannedStrategy.Ring or PlannedStrategy.Tree && fanout > 0;
    }
}
