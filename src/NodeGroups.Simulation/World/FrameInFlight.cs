using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>
/// A frame in flight on the simulated network. It is decoded at the sender, where the codec is checked.
/// </summary>
/// <param name="Sender">The process that sent it.</param>
/// <param name="To">The intended receiver.</param>
/// <param name="Target">The node at the address, or null if there never was one.</param>
/// <param name="Message">The message as the receiver's codec reads it.</param>
/// <param name="Hash">A hash of the frame's bytes, for the transcript.</param>
internal sealed record FrameInFlight(
    SimulatedProcess Sender, Peer To, SimulatedNode? Target, ProtocolMessage Message, ulong Hash);
