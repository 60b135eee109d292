using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>An item in the mailbox of the node's loop: a received message, a command or a timer tick.</summary>
/// <param name="From">The sender of a received message; otherwise the default.</param>
/// <param name="Item">A <see cref="ProtocolMessage"/>, a <see cref="NodeCommand"/> or an <see cref="ILoopInput"/>; null
/// for a timer tick, or if the poster only waits for the loop to get this far.</param>
/// <param name="Done">Completes when the input has been processed; null if nobody waits for it.</param>
internal readonly record struct Input(Peer From, object? Item, TaskCompletionSource? Done)
{
    public static Input Of(in Peer from, ProtocolMessage message) => new(from, message, null);

    public static Input Of(NodeCommand command) => new(default, command, null);

    public static Input Of(ILoopInput input) => new(default, input, null);
}
