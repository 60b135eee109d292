using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>An input of the node's machine that exists already, so that it needs no command.</summary>
internal interface ILoopInput
{
    /// <summary>Passes the input to the machine. For the loop alone.</summary>
    void Enter(NodeMachine machine, MonotonicTime now, IEffects effects);
}
