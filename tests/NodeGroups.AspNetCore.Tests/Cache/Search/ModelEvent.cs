namespace NodeGroups.AspNetCore.Tests;

internal enum EventKind
{
    Write,

    /// <summary>The other's pull arrives.</summary>
    ReceivePull,

    /// <summary>The other's answer arrives, or the news that it has ended.</summary>
    ReceiveAnswer,

    /// <summary>The connection breaks on which the other's answer is under way.</summary>
    LoseAnswer,

    /// <summary>The instance does nothing at all, up to its <see cref="Recover"/>.</summary>
    Pause,

    /// <summary>Only its ticks and its callers run, up to its <see cref="Recover"/>.</summary>
    Starve,

    Recover,
    Kill,
    Stop,

    /// <summary>A tick passes on all instances, and no message arrives.</summary>
    Tick,

    /// <summary>More than a lease passes, and each message arrives that can.</summary>
    Wait,
}

/// <summary>One step of a <see cref="ModelCluster"/>.</summary>
/// <param name="Kind">What happens.</param>
/// <param name="At">The instance at which it happens.</param>
/// <param name="Other">The sender of a message.</param>
internal readonly record struct ModelEvent(EventKind Kind, int At = -1, int Other = -1)
{
    /// <summary>Gets whether it concerns one instance alone, so that its order with such events of others does not matter.</summary>
    public bool IsLocal => Kind is EventKind.ReceivePull or EventKind.ReceiveAnswer or EventKind.LoseAnswer
        or EventKind.Pause or EventKind.Starve or EventKind.Recover;

    public override string ToString() => $"{Kind}({string.Join(" from ", new[] { At, Other }.Where(static one => one >= 0))})";
}
