using System.Globalization;

namespace NodeGroups.Trials;

/// <summary>What came of many messages that were published as fast as possible.</summary>
/// <param name="Published">The number of messages.</param>
/// <param name="Seconds">The time from the first message to the last delivery.</param>
/// <param name="MissingFromStayed">Deliveries that are missing, of messages from nodes that stayed.</param>
/// <param name="MissingFromLeft">Deliveries that are missing, of messages from the node that left.</param>
/// <param name="StopSeconds">How long the node that left took to stop.</param>
/// <param name="ReportedLost">Deliveries that nodes count as lost.</param>
/// <param name="DroppedForReaders">Deliveries dropped because a subscription was full.</param>
/// <param name="Repaired">Payloads sent in answer to requests.</param>
/// <param name="DeclaredDead">How often a node saw another one fail.</param>
/// <param name="Slowest">How many messages the slowest node had published when the fastest was done.</param>
internal sealed record OverloadResult(
    long Published,
    double Seconds,
    long MissingFromStayed,
    long MissingFromLeft,
    double StopSeconds,
    long ReportedLost,
    long DroppedForReaders,
    long Repaired,
    int DeclaredDead,
    int Slowest)
{
    public bool IsComplete => MissingFromStayed + MissingFromLeft == 0;

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Published:N0} messages in {Seconds:F1} s. Missing deliveries: {MissingFromStayed:N0} from nodes that "
        + $"stayed, {MissingFromLeft:N0} from the one that left, which took {StopSeconds:F1} s to stop. Reported as "
        + $"lost: {ReportedLost:N0}; dropped for slow readers: {DroppedForReaders:N0}; repaired: {Repaired:N0}; "
        + $"declared dead: {DeclaredDead}; the slowest node had published {Slowest:N0} when the fastest was done.");
}
