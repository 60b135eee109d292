using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Registers the handlers of built-in methods. An invalid request is refused, instead of being logged as a
/// handler failure.</summary>
internal static class LibraryHandlers
{
    public static IDisposable Add<TRequest, TReply>(
        HandlerTable handlers,
        RpcMethod<TRequest, TReply> method,
        Func<TRequest, TReply> serve,
        Permission? permission = null) =>
        Add(handlers, method, (request, _, _) => ValueTask.FromResult(serve(request)), permission);

    public static IDisposable Add<TRequest, TReply>(
        HandlerTable handlers,
        RpcMethod<TRequest, TReply> method,
        Func<TRequest, CallContext, CancellationToken, ValueTask<TReply>> serve,
        Permission? permission = null,
        bool isGossiped = false)
    {
        return handlers.Add(new Handler<TRequest, TReply>(method, ServeAsync, isGossiped, permission));

        async ValueTask<TReply> ServeAsync(TRequest request, CallContext call, CancellationToken cancellationToken)
        {
            if (request is null)
            {
                throw new CallRefusedException(CallResult.BadArgument, "The method requires an argument.");
            }

            try
            {
                return await serve(request, call, cancellationToken).ConfigureAwait(false);
            }
            catch (UnknownGroupException exception)
            {
                throw new CallRefusedException(CallResult.UnknownGroup, ExceptionText.Describe(exception));
            }
            catch (ObjectDisposedException exception) when (exception.ObjectName == typeof(INode).FullName)
            {
                throw new CallRefusedException(CallResult.Stopping, "The node is shutting down.");
            }
            catch (ArgumentException exception)
            {
                throw new CallRefusedException(CallResult.BadArgument, ExceptionText.Describe(exception));
            }
        }
    }
}
