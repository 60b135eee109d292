namespace NodeGroups;

/// <summary>Registers the handlers and cleanup actions of a group's service, on behalf of its
/// <see cref="ServiceContext"/>. They last until the service is removed.</summary>
internal interface IServiceRegistrations
{
    /// <inheritdoc cref="ServiceContext.Handle{TRequest, TReply}"/>
    void Handle<TRequest, TReply>(
        RpcMethod<TRequest, TReply> method, Func<TRequest, CallContext, CancellationToken, ValueTask<TReply>> handler);

    /// <inheritdoc cref="ServiceContext.OnRemoved"/>
    void OnRemoved(Func<ValueTask> action);
}
