using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>A handler that was registered with <c>AddNodeGroupsHandler</c>.</summary>
/// <param name="Method">The method's name.</param>
/// <param name="Service">The type of the service that is resolved for each call.</param>
/// <param name="Create">Creates the handler for a node.</param>
internal sealed record HandlerRegistration(string Method, Type Service, Func<ApplicationScopes, Handler> Create);

/// <summary>A call handler that resolves its service from a new dependency injection scope for each call.</summary>
internal sealed class ScopedHandler<TService, TRequest, TReply>(
    RpcMethod<TRequest, TReply> method,
    Func<TService, TRequest, CallContext, CancellationToken, ValueTask<TReply>> handler,
    ApplicationScopes scopes) : TypedHandler<TRequest, TReply>(method)
    where TService : notnull
{
    public override async ValueTask<RawReply> RunAsync(
        ReadOnlyMemory<byte> payload, CallContext context, PayloadBuffer? buffer, CancellationToken cancellationToken)
    {
        if (Read(payload, out TRequest? request) is { } refusal)
        {
            return refusal;
        }

        if (scopes.TryCreate() is not { } scope)
        {
            return new RawReply(CallResult.Stopping, "The application is shutting down.", default);
        }

        await using (scope.ConfigureAwait(false))
        {
            // The result is written within the scope, because it may be a lazy query.
            TService service = scope.ServiceProvider.GetRequiredService<TService>();
            return Write(await handler(service, request!, context, cancellationToken).ConfigureAwait(false), buffer);
        }
    }
}
