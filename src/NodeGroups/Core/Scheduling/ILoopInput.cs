using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>An object, such as a pending call, that can be posted to the node's loop directly. This saves allocating a
/// separate command object.</summary>
internal interface ILoopInput
{
    /// <summary>Passes the input to the state machine. Only the node's loop may call it.</summary>
    void Enter(NodeMachine machine, MonotonicTime now, IEffects effects);
}
