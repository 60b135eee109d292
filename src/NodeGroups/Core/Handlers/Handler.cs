using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>The untyped base class of a method's registered handler, which the dispatcher runs with a serialized
/// argument.</summary>
/// <param name="method">The method's name.</param>
/// <param name="isBuiltIn">Whether the library serves the method, not the application.</param>
/// <param name="isGossiped">For a method of the library: whether rumors may call it.</param>
internal abstract class Handler(string method, bool isBuiltIn, bool isGossiped = false)
{
    public string Method { get; } = method;

    public bool IsBuiltIn => isBuiltIn;

    public bool IsGossiped => isGossiped;

    /// <summary>Gets the startup gate for this handler alone; null for none.</summary>
    public HandlerGate? Gate { get; init; }

    /// <summary>Gets whether the handler skips gossiped calls from before the application's startup.</summary>
    public bool SkipsHistory { get; init; }

    /// <summary>The queue of ordinary invocations, which no handler has made.</summary>
    public HandlerQueue Queue { get; } = new(isNested: false);

    /// <summary>The queue of nested invocations, which handlers have made.</summary>
    public HandlerQueue NestedQueue { get; } = new(isNested: true);

    /// <summary>Runs the handler.</summary>
    /// <param name="payload">The argument.</param>
    /// <param name="context">The context that the handler gets.</param>
    /// <param name="buffer">The buffer for the result; null to allocate an array.</param>
    /// <param name="cancellationToken">The token that the handler gets.</param>
    public abstract ValueTask<RawReply> RunAsync(
        ReadOnlyMemory<byte> payload,
        CallContext context,
        PayloadBuffer? buffer,
        CancellationToken cancellationToken);
}

/// <summary>The base class of handlers that deserialize their method's argument and serialize its result.</summary>
internal abstract class TypedHandler<TRequest, TReply>(RpcMethod<TRequest, TReply> method, bool isGossiped = false)
    : Handler(method.Name, ReservedNames.Contains(method.Name), isGossiped)
{
    /// <returns>Null, or the reply to an argument that cannot be read.</returns>
    /// <exception cref="CallRefusedException">The application's code threw while the argument was read.</exception>
    protected RawReply? Read(ReadOnlyMemory<byte> payload, out TRequest? request)
    {
        if (method.RequestFormat.Read(payload, out request) is not { } cause)
        {
            return null;
        }

        string type = ExceptionText.NameOf(typeof(TRequest));
        string problem = $"The argument could not be read as {type}: {ExceptionText.Describe(cause)}";
        if (ExceptionKinds.FindUserFailure(cause) is { } failure)
        {
            throw new CallRefusedException(CallResult.BadArgument, problem, failure);
        }

        return new RawReply(CallResult.BadArgument, problem, default);
    }

    /// <summary>Writes the result. If that fails, the exception tells the caller that the handler ran.</summary>
    protected RawReply Write(TReply reply, PayloadBuffer? buffer)
    {
        try
        {
            ReadOnlyMemory<byte> bytes = buffer is null ? method.ReplyFormat.Write(reply) : method.ReplyFormat.Write(reply, buffer);
            return new RawReply(CallResult.Replied, string.Empty, bytes);
        }
        catch (Exception exception) when (exception.GetType() != typeof(OutOfMemoryException))
        {
            string type = ExceptionText.NameOf(typeof(TReply));
            throw new InvalidOperationException(
                $"The handler's result could not be serialized as {type}: {ExceptionText.Describe(exception)}",
                exception);
        }
    }
}

/// <summary>A registered handler that runs a delegate, after an optional check of the caller's permission.</summary>
/// <param name="method">The method.</param>
/// <param name="handler">The function that serves it.</param>
/// <param name="isGossiped">For a method of the library: whether rumors may call it.</param>
/// <param name="permission">Decides about each call before its argument is read; null if everyone may call.</param>
internal sealed class Handler<TRequest, TReply>(
    RpcMethod<TRequest, TReply> method,
    Func<TRequest, CallContext, CancellationToken, ValueTask<TReply>> handler,
    bool isGossiped = false,
    Permission? permission = null)
    : TypedHandler<TRequest, TReply>(method, isGossiped)
{
    /// <inheritdoc/>
    public override async ValueTask<RawReply> RunAsync(
        ReadOnlyMemory<byte> payload,
        CallContext context,
        PayloadBuffer? buffer,
        CancellationToken cancellationToken)
    {
        permission?.Demand(context);
        if (Read(payload, out TRequest? request) is { } refusal)
        {
            return refusal;
        }

        return Write(await handler(request!, context, cancellationToken).ConfigureAwait(false), buffer);
    }
}
