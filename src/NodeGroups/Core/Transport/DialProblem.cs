using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>The reason why an address could not be reached.</summary>
/// <param name="Signal">The kind of failure, for decisions; <see cref="PeerSignal.None"/> if no signal describes
/// it.</param>
/// <param name="Text">The reason as a sentence, for errors and logs.</param>
internal sealed record DialProblem(PeerSignal Signal, string Text)
{
    /// <summary>Gets the problem of an address that leads to this node itself.</summary>
    public static DialProblem OwnAddress { get; } = new(PeerSignal.Self, "the address is this node's own.");

    /// <summary>Gets the problem of an address whose machine refuses connections.</summary>
    public static DialProblem ClosedPort { get; } = new(PeerSignal.Refused, "no process is listening at that address.");
}
