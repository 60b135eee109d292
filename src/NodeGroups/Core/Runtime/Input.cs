using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>An input of the node's loop.</summary>
/// <param name="From">The sender of the message.</param>
/// <param name="Item">A <see cref="ProtocolMessage"/>, a <see cref="NodeCommand"/> or an <see cref="ILoopInput"/>; null
/// for the timer.</param>
/// <param name="Done">Is completed when the input has been processed; null if no thread waits for it.</param>
internal readonly record struct Input(Peer From, object? Item, TaskCompletionSource? Done)
{
    public static Input Of(in Peer from, ProtocolMessage message) => new(from, message, null);

    public static Input Of(NodeCommand command) => new(default, command, null);

    public static Input Of(ILoopInput input) => new(default, input, null);
}
