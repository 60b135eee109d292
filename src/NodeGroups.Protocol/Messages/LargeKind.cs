using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// Converts between the <see cref="RumorKind"/> of a large payload and the kind of the rumor that carries the payload's
/// description.
/// </summary>
internal static class LargeKind
{
    /// <summary>Returns whether a rumor carries the description of a large payload.</summary>
    public static bool IsLarge(RumorKind kind) => kind is RumorKind.LargeMessage or RumorKind.LargeInvocation;

    /// <summary>Gets the kind of the description of a payload.</summary>
    public static RumorKind Of(RumorKind kind) =>
        kind == RumorKind.Invocation ? RumorKind.LargeInvocation : RumorKind.LargeMessage;

    /// <summary>Gets the kind of the payload from the kind of its description.</summary>
    public static RumorKind PayloadKindOf(RumorKind kind) =>
        kind == RumorKind.LargeInvocation ? RumorKind.Invocation : RumorKind.Message;
}
