using System.Text.Json;

namespace NodeGroups.ComparedApp;

internal enum Operation
{
    Message,
    GossipedCall,
    Call,
    CallAny,
    CallAll,
    CallOwner,
    Callback,
    Channel,
    Hub,
    SharedValue,
    OwnedWork,
    DistributedCache,
    HybridCache,
    OutputCache,
    RateLimit,
    Discovery,
}

/// <summary>The code that performs the operations of a load.</summary>
internal enum Origin
{
    Request,
    Handler,
    Subscriber,
}

internal enum Shape
{
    Steady,
    Peaks,
    Burst,
}

/// <summary>One stream of operations.</summary>
/// <param name="Operation">What it does.</param>
/// <param name="Group">The group: <c>all</c>, <c>live</c> or <c>defined</c>.</param>
/// <param name="Bytes">The size of a payload.</param>
internal sealed record Load(Operation Operation, string Group, int Bytes)
{
    public string Name => $"{Describe(Operation)}-{Group}";

    public bool IsCall => Operation is >= Operation.Call and <= Operation.Callback;

    /// <summary>Gets whether a call has its payload in the reply, instead of the argument.</summary>
    public bool HasLargeReply { get; init; }

    public Origin Origin { get; init; }

    /// <summary>Gets the seconds for which a handler or subscriber works, before it performs operations or
    /// replies.</summary>
    public double Work { get; init; }

    /// <summary>Gets how many operations each run of a handler or subscriber performs in a row.</summary>
    public int Repeats { get; init; } = 1;

    /// <summary>Gets the subscriptions of the first member. The others have one.</summary>
    public int Subscriptions { get; init; } = 1;

    /// <summary>Gets whether members read with <c>AddNodeGroupsSubscriber</c>.</summary>
    public bool HasSubscriber { get; init; }

    /// <summary>Gets the only member that has this load; null if all share it.</summary>
    public int? Sender { get; init; }

    public Shape Shape { get; init; }

    /// <summary>Gets the shape in words.</summary>
    public string Pace { get; init; } = string.Empty;

    /// <summary>Gets the seconds of its peaks or its burst.</summary>
    public (double Start, double End)[] Peaks { get; init; } = [];

    public (double At, int Member)[] Schedule { get; init; } = [];

    public static string Describe(Enum value) => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());

    public override string ToString()
    {
        string?[] parts =
        [
            $"{Name}: {Bytes:N0} bytes{(HasLargeReply ? " in the reply" : string.Empty)}",
            Sender is null ? "from all members" : $"from member {Sender}",
            Pace,
            Origin == Origin.Request ? null : $"each a {Describe(Origin)} that performs {Repeats}",
            Work > 0 ? $"after {Work:0.###} s of work" : null,
            Subscriptions > 1 ? $"{Subscriptions} subscriptions on member 0" : null,
            HasSubscriber ? "read by subscribers" : null,
        ];
        return string.Join(", ", parts.OfType<string>());
    }
}
