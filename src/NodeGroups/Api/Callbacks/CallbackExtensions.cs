using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups;

/// <summary>Creates and calls remote callbacks.</summary>
public static class CallbackExtensions
{
    /// <summary>Creates a callback that returns no value.</summary>
    /// <typeparam name="T">The argument's type.</typeparam>
    /// <param name="node">The node on which the callback runs.</param>
    /// <param name="handler">The function. It runs like a handler; see <see cref="INode.Handle"/>.</param>
    /// <param name="type">The JSON metadata of the argument's type.</param>
    /// <param name="lease">How long the callback is valid unless it is renewed. If null,
    /// <see cref="NodeOptions.CallbackLease"/> applies.</param>
    /// <returns>The callback, which can be called immediately. Revoke it with
    /// <c>node.Callbacks.Revoke(callback.Token)</c>.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="lease"/> is not positive.</exception>
    /// <exception cref="InvalidOperationException">The node has reached
    /// <see cref="NodeOptions.CallbackLimit"/>.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    public static RemoteCallback<T> CreateCallback<T>(
        this INode node,
        Func<T, CallContext, CancellationToken, ValueTask> handler,
        JsonTypeInfo<T> type,
        TimeSpan? lease = null)
    {
        ArgumentNullException.ThrowIfNull(node);
        ArgumentNullException.ThrowIfNull(handler);
        RemoteCallback<T, Nothing> valued = node.Callbacks.Create(
            async (value, call, cancellationToken) =>
            {
                await handler(value, call, cancellationToken).ConfigureAwait(false);
                return default(Nothing);
            },
            type,
            NothingJson.Default.Nothing,
            lease);
        return new RemoteCallback<T>(valued.Parts);
    }

    /// <summary>Creates a callback that returns no value. This overload uses reflection, so it does not support
    /// trimming or Native AOT.</summary>
    /// <typeparam name="T">The argument's type.</typeparam>
    /// <param name="node">The node on which the callback runs.</param>
    /// <param name="handler">The function. It runs like a handler; see <see cref="INode.Handle"/>.</param>
    /// <param name="lease">How long the callback is valid unless it is renewed. If null,
    /// <see cref="NodeOptions.CallbackLease"/> applies.</param>
    /// <returns>The callback, which can be called immediately. Revoke it with
    /// <c>node.Callbacks.Revoke(callback.Token)</c>.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="lease"/> is not positive.</exception>
    /// <exception cref="InvalidOperationException">The node has reached
    /// <see cref="NodeOptions.CallbackLimit"/>.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    [RequiresUnreferencedCode(ReflectionJson.Message)]
    [RequiresDynamicCode(ReflectionJson.Message)]
    public static RemoteCallback<T> CreateCallback<T>(
        this INode node, Func<T, CallContext, CancellationToken, ValueTask> handler, TimeSpan? lease = null) =>
        node.CreateCallback(handler, ReflectionJson.GetTypeInfo<T>(null), lease);

    /// <summary>Creates a callback that returns a value. This overload uses reflection, so trimmed and Native AOT
    /// applications must use <see cref="ICallbackRegistry.Create"/>.</summary>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <typeparam name="TReply">The result's type.</typeparam>
    /// <param name="node">The node on which the callback runs.</param>
    /// <param name="handler">The function. It runs like a handler; see <see cref="INode.Handle"/>.</param>
    /// <param name="lease">How long the callback is valid unless it is renewed. If null,
    /// <see cref="NodeOptions.CallbackLease"/> applies.</param>
    /// <returns>The callback, which can be called immediately. Revoke it with
    /// <c>node.Callbacks.Revoke(callback.Token)</c>.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="lease"/> is not positive.</exception>
    /// <exception cref="InvalidOperationException">The node has reached
    /// <see cref="NodeOptions.CallbackLimit"/>.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    [RequiresUnreferencedCode(ReflectionJson.Message)]
    [RequiresDynamicCode(ReflectionJson.Message)]
    public static RemoteCallback<TRequest, TReply> CreateCallback<TRequest, TReply>(
        this INode node,
        Func<TRequest, CallContext, CancellationToken, ValueTask<TReply>> handler,
        TimeSpan? lease = null)
    {
        ArgumentNullException.ThrowIfNull(node);
        return node.Callbacks.Create(
            handler, ReflectionJson.GetTypeInfo<TRequest>(null), ReflectionJson.GetTypeInfo<TReply>(null), lease);
    }

    /// <summary>Calls a callback that returns no value.</summary>
    /// <typeparam name="T">The argument's type.</typeparam>
    /// <param name="node">This node.</param>
    /// <param name="callback">The callback, of this or another node.</param>
    /// <param name="value">The argument.</param>
    /// <param name="type">The JSON metadata of the argument's type.</param>
    /// <param name="options">The timeout. If null, <see cref="CallOptions.Default"/> applies.</param>
    /// <param name="cancellationToken">Cancels the call and the function.</param>
    /// <returns>A task that completes when the function has finished.</returns>
    /// <exception cref="CallFailedException">The call failed; see
    /// <see cref="ICallbackRegistry.InvokeAsync"/>.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    public static async ValueTask InvokeAsync<T>(
        this INode node,
        RemoteCallback<T> callback,
        T value,
        JsonTypeInfo<T> type,
        CallOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(node);
        ArgumentNullException.ThrowIfNull(callback);
        RemoteCallback<T, Nothing> valued = new(callback.Parts);
        await node.Callbacks
            .InvokeAsync(valued, value, type, NothingJson.Default.Nothing, options, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Calls a callback that returns no value. This overload uses reflection, so it does not support trimming
    /// or Native AOT.</summary>
    /// <typeparam name="T">The argument's type.</typeparam>
    /// <param name="node">This node.</param>
    /// <param name="callback">The callback, of this or another node.</param>
    /// <param name="value">The argument.</param>
    /// <param name="options">The timeout. If null, <see cref="CallOptions.Default"/> applies.</param>
    /// <param name="cancellationToken">Cancels the call and the function.</param>
    /// <returns>A task that completes when the function has finished.</returns>
    /// <exception cref="CallFailedException">The call failed; see
    /// <see cref="ICallbackRegistry.InvokeAsync"/>.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    [RequiresUnreferencedCode(ReflectionJson.Message)]
    [RequiresDynamicCode(ReflectionJson.Message)]
    public static ValueTask InvokeAsync<T>(
        this INode node,
        RemoteCallback<T> callback,
        T value,
        CallOptions? options = null,
        CancellationToken cancellationToken = default) =>
        node.InvokeAsync(callback, value, ReflectionJson.GetTypeInfo<T>(null), options, cancellationToken);

    /// <summary>Calls a callback that returns a value. This overload uses reflection, so trimmed and Native AOT
    /// applications must use <see cref="ICallbackRegistry.InvokeAsync"/>.</summary>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <typeparam name="TReply">The result's type.</typeparam>
    /// <param name="node">This node.</param>
    /// <param name="callback">The callback, of this or another node.</param>
    /// <param name="request">The argument.</param>
    /// <param name="options">The timeout. If null, <see cref="CallOptions.Default"/> applies.</param>
    /// <param name="cancellationToken">Cancels the call and the function.</param>
    /// <returns>The function's result.</returns>
    /// <exception cref="CallFailedException">The call failed; see
    /// <see cref="ICallbackRegistry.InvokeAsync"/>.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    [RequiresUnreferencedCode(ReflectionJson.Message)]
    [RequiresDynamicCode(ReflectionJson.Message)]
    public static ValueTask<TReply> InvokeAsync<TRequest, TReply>(
        this INode node,
        RemoteCallback<TRequest, TReply> callback,
        TRequest request,
        CallOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(node);
        return node.Callbacks.InvokeAsync(
            callback,
            request,
            ReflectionJson.GetTypeInfo<TRequest>(null),
            ReflectionJson.GetTypeInfo<TReply>(null),
            options,
            cancellationToken);
    }
}
