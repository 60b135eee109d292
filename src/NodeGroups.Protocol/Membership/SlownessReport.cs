namespace NodeGroups.Protocol.Membership;

/// <summary>Tells that its sender finds its own process slow.</summary>
/// <remarks>It travels as a <see cref="Nack"/> of no probe, which nodes of 0.1.1752 or older ignore without counting it
/// as unreadable.</remarks>
internal static class SlownessReport
{
    /// <summary>Far from the sequences of probes.</summary>
    private const uint Sequence = (1u << 31) + 1;

    /// <summary>The message.</summary>
    public static MembershipMessage Message { get; } = new Nack(Sequence, Refused: false, []);

    /// <summary>Returns whether a message is one.</summary>
    public static bool Is(MembershipMessage message) => message is Nack { Sequence: Sequence };
}
