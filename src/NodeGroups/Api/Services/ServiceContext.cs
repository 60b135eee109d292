using System.Diagnostics.CodeAnalysis;
using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups;

/// <summary>The context for a <see cref="ServiceFactory"/>, which sets up a service for one group on one node.
/// Thread-safe.</summary>
public sealed class ServiceContext
{
    private readonly IServiceRegistrations _registrations;

    internal ServiceContext(
        INode node, IGroup group, string service, JsonElement configuration, IServiceRegistrations registrations)
    {
        Node = node;
        Group = group;
        Service = service;
        Configuration = configuration;
        _registrations = registrations;
    }

    /// <summary>Gets the node that runs the service.</summary>
    public INode Node { get; }

    /// <summary>Gets the group that activated the service.</summary>
    public IGroup Group { get; }

    /// <summary>Gets the name under which the service is offered.</summary>
    public string Service { get; }

    /// <summary>Gets the configuration passed to <see cref="IGroup.ActivateServiceAsync"/>.</summary>
    /// <value>Undefined or null if none was passed.</value>
    public JsonElement Configuration { get; }

    /// <summary>Reads the configuration with source-generated JSON metadata.</summary>
    /// <typeparam name="T">The configuration's type.</typeparam>
    /// <param name="type">The JSON metadata of the type.</param>
    /// <returns>The configuration, or the type's default value if none was passed.</returns>
    /// <exception cref="JsonException">The configuration is not of this type. Do not catch it, so that the activation
    /// fails on this member.</exception>
    public T? ReadConfiguration<T>(JsonTypeInfo<T> type) => Read(type, isFound: false);

    /// <summary>Reads the configuration with JSON metadata found by reflection.</summary>
    /// <typeparam name="T">The configuration's type.</typeparam>
    /// <param name="options">The JSON options. If null, the library's defaults apply, which ignore the case of
    /// names.</param>
    /// <returns>The configuration, or the type's default value if none was passed.</returns>
    /// <exception cref="JsonException">The configuration is not of this type. Do not catch it, so that the activation
    /// fails on this member.</exception>
    [RequiresUnreferencedCode(ReflectionJson.Message)]
    [RequiresDynamicCode(ReflectionJson.Message)]
    public T? ReadConfiguration<T>(JsonSerializerOptions? options = null) =>
        Read(ReflectionJson.GetTypeInfo<T>(options), isFound: true);

    /// <summary>Handles a method until the service is removed.</summary>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <typeparam name="TReply">The result's type.</typeparam>
    /// <param name="method">The method. By convention its name starts with the service's name and a dot.</param>
    /// <param name="handler">See <see cref="INode.Handle"/>.</param>
    /// <remarks>Direct calls and calls by gossip in this group run this handler, not the node's. In the groups
    /// <c>all</c> and <c>local</c> the handler serves the whole node.</remarks>
    /// <exception cref="InvalidOperationException">The method already has a handler in this group, or the service was
    /// removed.</exception>
    /// <exception cref="ArgumentException">The method's name is reserved (<c>nodegroups.</c>...).</exception>
    public void Handle<TRequest, TReply>(
        RpcMethod<TRequest, TReply> method, Func<TRequest, CallContext, CancellationToken, ValueTask<TReply>> handler)
    {
        ArgumentNullException.ThrowIfNull(method);
        ArgumentNullException.ThrowIfNull(handler);
        _registrations.Handle(method, handler);
    }

    /// <summary>Handles a method that has no result, until the service is removed.</summary>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <param name="method">The method.</param>
    /// <param name="handler">See <see cref="INode.Handle"/>.</param>
    /// <exception cref="InvalidOperationException">The method already has a handler in this group, or the service was
    /// removed.</exception>
    /// <exception cref="ArgumentException">The method's name is reserved (<c>nodegroups.</c>...).</exception>
    public void Handle<TRequest>(
        RpcMethod<TRequest, Nothing> method, Func<TRequest, CallContext, CancellationToken, ValueTask> handler)
    {
        ArgumentNullException.ThrowIfNull(handler);
        Handle(method, async (request, call, cancellationToken) =>
        {
            await handler(request, call, cancellationToken).ConfigureAwait(false);
            return default(Nothing);
        });
    }

    /// <summary>Registers a cleanup callback for the service. The callback runs when the service is removed, or when
    /// the node leaves the group or shuts down.</summary>
    /// <param name="action">The callback. Its exceptions are logged.</param>
    /// <remarks>A registered callback also runs if the service's factory then fails. Callbacks run in reverse order of
    /// registration. Before they run, the service's handlers are removed, and running handlers get two seconds to
    /// finish.</remarks>
    /// <exception cref="InvalidOperationException">The service was removed.</exception>
    public void OnRemoved(Func<ValueTask> action)
    {
        ArgumentNullException.ThrowIfNull(action);
        _registrations.OnRemoved(action);
    }

    private T? Read<T>(JsonTypeInfo<T> type, bool isFound)
    {
        if (Configuration.ValueKind is JsonValueKind.Undefined or JsonValueKind.Null)
        {
            return default;
        }

        JsonFormat<T> format = new(type) { IsFromResolver = isFound };
        if (format.Read(JsonMarshal.GetRawUtf8Value(Configuration).ToArray(), out T? value) is { } cause)
        {
            ExceptionDispatchInfo.Throw(cause);
        }

        return value;
    }
}
