namespace NodeGroups;

/// <summary>Takes the handlers of a node's options.</summary>
internal interface IHandlerTarget
{
    /// <summary>Adds a handler, or replaces that of its method.</summary>
    void Set<TRequest, TReply>(RpcMethod<TRequest, TReply> method, Func<TRequest, CallContext, CancellationToken, ValueTask<TReply>> handler);
}
