using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>A rumor retained with its payload.</summary>
/// <remarks>A <see cref="RumorStore"/> uses its objects again. So do not keep one: find it by its id.</remarks>
internal sealed class StoredRumor
{
    /// <summary>The strategy's state.</summary>
    public ulong State;

    /// <summary>Gets the rumors of the same origin.</summary>
    public OriginLog Origin { get; private set; } = null!;

    /// <summary>Gets the rumor's number.</summary>
    public ulong Sequence { get; private set; }

    /// <summary>Gets how many times it was sent until it arrived here; 0 if it was published here.</summary>
    public int Hops { get; private set; }

    /// <summary>Gets the kind of the payload.</summary>
    public RumorKind Kind { get; private set; }

    /// <summary>Gets the topic, or for an invocation the method.</summary>
    public string Topic { get; private set; } = string.Empty;

    /// <summary>Gets the application's bytes, in memory that is used again later.</summary>
    public ReadOnlyMemory<byte> Payload { get; private set; }

    /// <summary>Gets the block that holds the payload; null if the payload has an array of its own.</summary>
    public RetainedBytes.Block? Block { get; private set; }

    /// <summary>Gets the route that the origin's strategy has chosen; 0 if none.</summary>
    public uint Route { get; private set; }

    /// <summary>Gets when it arrived.</summary>
    public MonotonicTime Arrived { get; private set; }

    /// <summary>Gets when it was published, in ticks of this node's clock; negative if that was before the clock's
    /// origin.</summary>
    public long Born { get; private set; }

    /// <summary>Gets or sets a value indicating whether this node has sent it to a member.</summary>
    public bool IsSent { get; set; }

    /// <summary>Gets or sets the rumor that arrived next.</summary>
    public StoredRumor? Next { get; set; }

    /// <summary>Begins to stand for the rumor with a number, which is otherwise like a message.</summary>
    public void Set(RumorMessage message, ulong sequence, OriginLog origin, TimeSpan age, MonotonicTime arrived)
    {
        State = 0;
        IsSent = false;
        Origin = origin;
        Sequence = sequence;
        Hops = message.Hops;
        Kind = message.Kind;
        Topic = message.Topic;
        Route = message.Route;
        Arrived = arrived;
        Born = arrived.Ticks - age.Ticks;
    }

    /// <summary>Sets the payload.</summary>
    public void SetPayload(ReadOnlyMemory<byte> payload, RetainedBytes.Block? block) =>
        (Payload, Block) = (payload, block);

    /// <summary>Ends to stand for a rumor, and releases the payload.</summary>
    public void Clear()
    {
        Next = null;
        Payload = default;
        Block = null;
    }

    /// <summary>Sets the route that the origin's strategy has chosen, unless it is set already.</summary>
    public bool TrySetRoute(uint route)
    {
        if (route == 0 || Route > 0 || Hops > 0 || IsSent)
        {
            return false;
        }

        Route = route;
        return true;
    }

    /// <summary>Gets the time since its publication.</summary>
    public TimeSpan AgeAt(MonotonicTime now) => new(now.Ticks - Born);

    /// <summary>Creates the message for other members.</summary>
    /// <param name="group">The group.</param>
    /// <param name="payload">The payload in memory that is not used again.</param>
    public RumorMessage CreateOutgoing(GroupName group, ReadOnlyMemory<byte> payload) =>
        new(group, Origin.Origin, Sequence, Hops + 1, Kind, Topic, payload, Route);
}
