namespace NodeGroups;

/// <summary>Receives the call handlers that were registered in <see cref="NodeOptions"/>, when a node is
/// created.</summary>
internal interface IHandlerTarget
{
    /// <summary>Adds or replaces the handler of a method.</summary>
    void Set<TRequest, TReply>(RpcMethod<TRequest, TReply> method, Func<TRequest, CallContext, CancellationToken, ValueTask<TReply>> handler);
}
