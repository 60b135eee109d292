namespace NodeGroups.Campaign;

/// <summary>What three healthy instances get beside a fourth one: a row of the ladder.</summary>
/// <param name="Milliseconds">The 90th percentiles of a message, a call, a write of a value and one to the cache.</param>
/// <param name="FailedShare">The share of these operations that have failed.</param>
/// <param name="LostMessages">The messages, also of the stream, that have not reached a healthy instance.</param>
/// <param name="StreamShare">The share of its publisher's link that a stream gets.</param>
/// <param name="StartSeconds">The time in which a further instance starts.</param>
/// <param name="StopSeconds">The time in which it stops.</param>
internal sealed record Rung(
    double[] Milliseconds, double FailedShare, int LostMessages, double StreamShare, double StartSeconds, double StopSeconds);
