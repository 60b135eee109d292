namespace NodeGroups.Protocol.Membership;

/// <summary>Member records that a seed node sends to every member itself, so that none has to forward them.</summary>
/// <remarks>It travels as a <see cref="Nack"/> of no probe, because every release merges the records of that. Nodes of
/// 0.1.1443 or older still forward them.</remarks>
internal static class Announcement
{
    /// <summary>Probes count from 1.</summary>
    private const uint NoProbe = 0;

    /// <summary>Creates the message.</summary>
    public static MembershipMessage Of(Member[] records) => new Nack(NoProbe, Refused: false, records);

    /// <summary>Returns whether a message is one.</summary>
    public static bool Is(MembershipMessage message) => message is Nack { Sequence: NoProbe };
}
