namespace NodeGroups.Protocol.Membership;

/// <summary>
/// Decides which of two membership records of the same node is newer, as in SWIM. The order is total, and the same on
/// every node.
/// </summary>
/// <remarks>
/// <para>A record's incarnation is its version number. From oldest to newest, with the incarnation in parentheses:
/// <c>Alive(0) &lt; Suspect(0) &lt; Dead(0) &lt; Left(0) &lt; Alive(1) &lt; Suspect(1) &lt; Dead(1) &lt; …</c>.</para>
/// <para>Only a higher incarnation brings back a member that is dead or has left. While a member runs, no other node
/// raises its incarnation. So a member that was removed by mistake, or by a false message, can always return. The
/// incarnation rises one last time when the member leaves, or when its parent sees its process exit.</para>
/// </remarks>
internal static class MemberPrecedence
{
    /// <summary>
    /// The largest accepted incarnation. It is far from overflow, so that a member can always refute a suspicion.
    /// </summary>
    public const uint IncarnationLimit = uint.MaxValue / 2;

    /// <summary>The largest accepted step between two incarnations of one member.</summary>
    public const uint JumpLimit = 1 << 20;

    /// <summary>Returns whether a record replaces another of the same node.</summary>
    /// <param name="candidate">The received record.</param>
    /// <param name="current">The present record.</param>
    /// <returns>True if the candidate is newer.</returns>
    public static bool Supersedes(Member candidate, Member current) => candidate.Incarnation != current.Incarnation
        ? candidate.Incarnation > current.Incarnation
        : candidate.Status > current.Status;

    /// <summary>
    /// Returns whether a received incarnation is plausible. The caller must drop an implausible record.
    /// </summary>
    /// <param name="received">The received incarnation.</param>
    /// <param name="recorded">The present incarnation, or 0 if the member is new.</param>
    /// <param name="isNew">Whether the member is new.</param>
    public static bool IsPlausible(uint received, uint recorded, bool isNew) =>
        received <= IncarnationLimit && (isNew || received <= recorded || received - recorded <= JumpLimit);
}
