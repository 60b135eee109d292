using System.Diagnostics;

namespace NodeGroups;

/// <summary>A message received by gossip.</summary>
/// <typeparam name="T">The message's type.</typeparam>
/// <param name="Value">The message.</param>
/// <param name="Id">The message's id.</param>
/// <param name="Hops">The number of nodes that sent it on the way here: 0 if this node published it, 1 if it came
/// directly from its publisher.</param>
public sealed record Rumor<T>(T Value, RumorId Id, int Hops)
{
    /// <summary>What few messages have; null if all of it has its default. So the others take no memory for it.</summary>
    private Rare? _rare;

    /// <summary>Gets the node that published the message.</summary>
    public NodeId Origin => Id.Origin;

    /// <summary>Gets how many messages the subscription dropped between the previous one and this one.</summary>
    /// <value>0 unless the reader was too slow.</value>
    public long DroppedBefore
    {
        get => _rare?.DroppedBefore ?? 0;
        init => _rare = value == DroppedBefore ? _rare : Rare.OrNull((_rare ?? Rare.None) with { DroppedBefore = value });
    }

    /// <summary>Gets how many earlier messages of the same origin, on any topic of the group, this node has given up
    /// since the subscription's previous message from that origin.</summary>
    /// <value>0 unless messages could not be repaired in time. If thousands of gaps wait for the reader, a loss can be
    /// told with an earlier message than the one that follows it.</value>
    public long LostBefore
    {
        get => _rare?.LostBefore ?? 0;
        init => _rare = value == LostBefore ? _rare : Rare.OrNull((_rare ?? Rare.None) with { LostBefore = value });
    }

    /// <summary>Gets a value indicating whether the message is known to be older than this application. A node that joins
    /// gets the messages of the last minute.</summary>
    /// <value>True if it was published before the application registered its node, or called <see cref="Node.StartAsync"/>.
    /// In doubt it is false, as for a message that is only a moment older.</value>
    public bool IsHistory
    {
        get => _rare?.IsHistory ?? false;
        init => _rare = value == IsHistory ? _rare : Rare.OrNull((_rare ?? Rare.None) with { IsHistory = value });
    }

    /// <summary>Gets the activity that published the message, as the parent for one that processes it.</summary>
    /// <value>The default value unless the publisher recorded a trace. A node of 0.1.1752 or older forwards a message
    /// without it.</value>
    public ActivityContext TraceContext
    {
        get => _rare?.TraceContext ?? default;
        init => _rare = value == TraceContext ? _rare : Rare.OrNull((_rare ?? Rare.None) with { TraceContext = value });
    }

    private sealed record Rare(long DroppedBefore, long LostBefore, bool IsHistory, ActivityContext TraceContext)
    {
        public static Rare None { get; } = new(0, 0, false, default);

        public static Rare? OrNull(Rare rare) => rare == None ? null : rare;
    }
}
