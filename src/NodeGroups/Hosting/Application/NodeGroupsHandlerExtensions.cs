using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using NodeGroups.Delivery;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Adds handlers and subscribers whose first parameter is resolved by dependency injection, in a new scope for
/// each call or message. Also call <c>AddNodeGroups</c>, before or after these methods.</summary>
public static class NodeGroupsHandlerExtensions
{
    /// <summary>An async lambda fits both kinds of task, and would be ambiguous if they had the same priority.</summary>
    private const int AfterTask = -1;

    /// <summary>Adds a handler for a method, such as
    /// <c>(Prices prices, PriceQuery query, CancellationToken stop) => prices.GetAsync(query, stop)</c>.</summary>
    /// <typeparam name="TService">The service to resolve by dependency injection.</typeparam>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <typeparam name="TReply">The result's type.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="method">The method.</param>
    /// <param name="handler">The handler.</param>
    /// <returns>The same service collection.</returns>
    /// <remarks>The handler serves calls from the end of startup until the other nodes know that this node is leaving.
    /// A call that arrives earlier fails as <see cref="Protocol.CallResult.Busy"/>, so <c>CallAnyAsync</c> tries
    /// another member. A call by gossip waits for startup instead, and is skipped if it was sent before the application
    /// started. The host does not start if the service is not registered, or if the method already has a
    /// handler.</remarks>
    /// <exception cref="ArgumentException">The method's name is reserved (<c>nodegroups.</c>...).</exception>
    public static IServiceCollection AddNodeGroupsHandler<TService, TRequest, TReply>(
        this IServiceCollection services,
        RpcMethod<TRequest, TReply> method,
        Func<TService, TRequest, CancellationToken, Task<TReply>> handler)
        where TService : notnull
    {
        ArgumentNullException.ThrowIfNull(handler);
        return Add(services, method, (TService service, TRequest request, CallContext _, CancellationToken stop) =>
            new ValueTask<TReply>(handler(service, request, stop)));
    }

    /// <summary>Adds a handler that also gets the context of the call.</summary>
    /// <typeparam name="TService">The service to resolve by dependency injection.</typeparam>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <typeparam name="TReply">The result's type.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="method">The method.</param>
    /// <param name="handler">The handler.</param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="ArgumentException">The method's name is reserved (<c>nodegroups.</c>...).</exception>
    public static IServiceCollection AddNodeGroupsHandler<TService, TRequest, TReply>(
        this IServiceCollection services,
        RpcMethod<TRequest, TReply> method,
        Func<TService, TRequest, CallContext, CancellationToken, Task<TReply>> handler)
        where TService : notnull
    {
        ArgumentNullException.ThrowIfNull(handler);
        return Add(services, method, (TService service, TRequest request, CallContext call, CancellationToken stop) =>
            new ValueTask<TReply>(handler(service, request, call, stop)));
    }

    /// <summary>Adds a synchronous handler.</summary>
    /// <typeparam name="TService">The service to resolve by dependency injection.</typeparam>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <typeparam name="TReply">The result's type.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="method">The method.</param>
    /// <param name="handler">The handler.</param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="ArgumentException">The method's name is reserved (<c>nodegroups.</c>...).</exception>
    public static IServiceCollection AddNodeGroupsHandler<TService, TRequest, TReply>(
        this IServiceCollection services,
        RpcMethod<TRequest, TReply> method,
        Func<TService, TRequest, TReply> handler)
        where TService : notnull
    {
        ArgumentNullException.ThrowIfNull(handler);
        return Add(services, method, (TService service, TRequest request, CallContext _, CancellationToken _) =>
            new ValueTask<TReply>(handler(service, request)));
    }

    /// <summary>Adds a handler for a method that returns no value.</summary>
    /// <typeparam name="TService">The service to resolve by dependency injection.</typeparam>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="method">The method.</param>
    /// <param name="handler">The handler.</param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="ArgumentException">The method's name is reserved (<c>nodegroups.</c>...).</exception>
    public static IServiceCollection AddNodeGroupsHandler<TService, TRequest>(
        this IServiceCollection services,
        RpcMethod<TRequest, Nothing> method,
        Func<TService, TRequest, CancellationToken, Task> handler)
        where TService : notnull
    {
        ArgumentNullException.ThrowIfNull(handler);
        return Add(services, method, (TService service, TRequest request, CallContext _, CancellationToken stop) =>
            WithoutResultAsync(handler(service, request, stop)));
    }

    /// <summary>Adds a handler that returns no result and also gets the context of the call.</summary>
    /// <typeparam name="TService">The service to resolve by dependency injection.</typeparam>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="method">The method.</param>
    /// <param name="handler">The handler.</param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="ArgumentException">The method's name is reserved (<c>nodegroups.</c>...).</exception>
    public static IServiceCollection AddNodeGroupsHandler<TService, TRequest>(
        this IServiceCollection services,
        RpcMethod<TRequest, Nothing> method,
        Func<TService, TRequest, CallContext, CancellationToken, Task> handler)
        where TService : notnull
    {
        ArgumentNullException.ThrowIfNull(handler);
        return Add(services, method, (TService service, TRequest request, CallContext call, CancellationToken stop) =>
            WithoutResultAsync(handler(service, request, call, stop)));
    }

    /// <summary>Adds a handler that returns a <see cref="ValueTask{TResult}"/>.</summary>
    /// <typeparam name="TService">The service to resolve by dependency injection.</typeparam>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <typeparam name="TReply">The result's type.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="method">The method.</param>
    /// <param name="handler">The handler.</param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="ArgumentException">The method's name is reserved (<c>nodegroups.</c>...).</exception>
    [OverloadResolutionPriority(AfterTask)]
    public static IServiceCollection AddNodeGroupsHandler<TService, TRequest, TReply>(
        this IServiceCollection services,
        RpcMethod<TRequest, TReply> method,
        Func<TService, TRequest, CancellationToken, ValueTask<TReply>> handler)
        where TService : notnull
    {
        ArgumentNullException.ThrowIfNull(handler);
        return Add(services, method, (TService service, TRequest request, CallContext _, CancellationToken stop) =>
            handler(service, request, stop));
    }

    /// <summary>Adds a handler that returns a <see cref="ValueTask{TResult}"/>, and also gets the context of the
    /// call.</summary>
    /// <typeparam name="TService">The service to resolve by dependency injection.</typeparam>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <typeparam name="TReply">The result's type.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="method">The method.</param>
    /// <param name="handler">The handler.</param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="ArgumentException">The method's name is reserved (<c>nodegroups.</c>...).</exception>
    [OverloadResolutionPriority(AfterTask)]
    public static IServiceCollection AddNodeGroupsHandler<TService, TRequest, TReply>(
        this IServiceCollection services,
        RpcMethod<TRequest, TReply> method,
        Func<TService, TRequest, CallContext, CancellationToken, ValueTask<TReply>> handler)
        where TService : notnull
    {
        ArgumentNullException.ThrowIfNull(handler);
        return Add(services, method, handler);
    }

    /// <summary>Adds a handler that returns a <see cref="ValueTask"/> without a result.</summary>
    /// <typeparam name="TService">The service to resolve by dependency injection.</typeparam>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="method">The method.</param>
    /// <param name="handler">The handler.</param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="ArgumentException">The method's name is reserved (<c>nodegroups.</c>...).</exception>
    [OverloadResolutionPriority(AfterTask)]
    public static IServiceCollection AddNodeGroupsHandler<TService, TRequest>(
        this IServiceCollection services,
        RpcMethod<TRequest, Nothing> method,
        Func<TService, TRequest, CancellationToken, ValueTask> handler)
        where TService : notnull
    {
        ArgumentNullException.ThrowIfNull(handler);
        return Add(services, method, (TService service, TRequest request, CallContext _, CancellationToken stop) =>
            WithoutResultAsync(handler(service, request, stop).AsTask()));
    }

    /// <summary>Adds a handler that returns a <see cref="ValueTask"/> without a result, and also gets the context of
    /// the call.</summary>
    /// <typeparam name="TService">The service to resolve by dependency injection.</typeparam>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="method">The method.</param>
    /// <param name="handler">The handler.</param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="ArgumentException">The method's name is reserved (<c>nodegroups.</c>...).</exception>
    [OverloadResolutionPriority(AfterTask)]
    public static IServiceCollection AddNodeGroupsHandler<TService, TRequest>(
        this IServiceCollection services,
        RpcMethod<TRequest, Nothing> method,
        Func<TService, TRequest, CallContext, CancellationToken, ValueTask> handler)
        where TService : notnull
    {
        ArgumentNullException.ThrowIfNull(handler);
        return Add(services, method, (TService service, TRequest request, CallContext call, CancellationToken stop) =>
            WithoutResultAsync(handler(service, request, call, stop).AsTask()));
    }

    /// <summary>Adds a subscriber for a topic, such as
    /// <c>(Catalog catalog, Rumor&lt;Change&gt; change, CancellationToken stop) => catalog.ApplyAsync(change.Value, stop)</c>.</summary>
    /// <typeparam name="TService">The service to resolve by dependency injection.</typeparam>
    /// <typeparam name="T">The message's type.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="topic">The topic. Each of its subscribers gets every message.</param>
    /// <param name="subscriber">The subscriber. Its token is cancelled on shutdown.</param>
    /// <param name="configure">Sets options.</param>
    /// <returns>The same service collection.</returns>
    /// <remarks>The subscriber handles one message at a time, in each publisher's order, from the end of startup until
    /// shutdown. If it throws, the node logs the exception and continues with the next message. The host does not start
    /// if the service is not registered.</remarks>
    /// <exception cref="ArgumentException">The options have no group.</exception>
    public static IServiceCollection AddNodeGroupsSubscriber<TService, T>(
        this IServiceCollection services,
        Topic<T> topic,
        Func<TService, Rumor<T>, CancellationToken, Task> subscriber,
        Action<SubscriberOptions<TService>>? configure = null)
        where TService : notnull
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(topic);
        ArgumentNullException.ThrowIfNull(subscriber);
        SubscriberOptions<TService> options = new();
        configure?.Invoke(options);
        if (options.Group.IsNone)
        {
            throw new ArgumentException(
                "The Group option of a subscriber must be set to a group name, such as \"orders\".", nameof(configure));
        }

        return RequireNode(services).AddSingleton<SubscriberRegistration>(new SubscriberRegistration<TService, T>(topic, subscriber, options));
    }

    private static IServiceCollection Add<TService, TRequest, TReply>(
        IServiceCollection services,
        RpcMethod<TRequest, TReply> method,
        Func<TService, TRequest, CallContext, CancellationToken, ValueTask<TReply>> handler)
        where TService : notnull
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(method);
        ReservedNames.ThrowIfReserved(method.Name);
        return RequireNode(services).AddSingleton(new HandlerRegistration(
            method.Name,
            typeof(TService),
            scopes => new ScopedHandler<TService, TRequest, TReply>(method, handler, scopes) { Gate = scopes.Started, SkipsHistory = true }));
    }

    /// <summary>Makes the host's startup fail if no node is registered.</summary>
    private static IServiceCollection RequireNode(IServiceCollection services)
    {
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IHostedService, HostedNodeService>());
        return services;
    }

    private static async ValueTask<Nothing> WithoutResultAsync(Task handling)
    {
        await handling.ConfigureAwait(false);
        return default;
    }
}
