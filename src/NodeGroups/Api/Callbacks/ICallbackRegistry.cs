using System.Text.Json.Serialization.Metadata;
using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>Manages the remote callbacks of a node, and invokes the callbacks of other nodes. This type is
/// thread-safe.</summary>
/// <remarks><see cref="CallbackExtensions"/> provides shorter overloads.</remarks>
public interface ICallbackRegistry
{
    /// <summary>Creates a remote callback, through which other nodes can call a function on this node.</summary>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <typeparam name="TReply">The result's type.</typeparam>
    /// <param name="handler">The function. It runs like a handler; see <see cref="INode.Handle"/>.</param>
    /// <param name="request">The JSON metadata of the argument's type.</param>
    /// <param name="reply">The JSON metadata of the result's type.</param>
    /// <param name="lease">How long the callback is valid unless it is renewed. If null,
    /// <see cref="NodeOptions.CallbackLease"/> applies.</param>
    /// <returns>The callback, which can be called immediately.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="lease"/> is not positive.</exception>
    /// <exception cref="InvalidOperationException">The node has reached
    /// <see cref="NodeOptions.CallbackLimit"/>.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    RemoteCallback<TRequest, TReply> Create<TRequest, TReply>(
        Func<TRequest, CallContext, CancellationToken, ValueTask<TReply>> handler,
        JsonTypeInfo<TRequest> request,
        JsonTypeInfo<TReply> reply,
        TimeSpan? lease = null);

    /// <summary>Calls a remote callback on the node that created it, and returns the result.</summary>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <typeparam name="TReply">The result's type.</typeparam>
    /// <param name="callback">The callback, of this or another node.</param>
    /// <param name="request">The argument.</param>
    /// <param name="requestType">The JSON metadata of the argument's type.</param>
    /// <param name="replyType">The JSON metadata of the result's type.</param>
    /// <param name="options">The timeout. If null, <see cref="CallOptions.Default"/> applies.</param>
    /// <param name="cancellationToken">Cancels the call and the function.</param>
    /// <returns>The function's result.</returns>
    /// <exception cref="CallFailedException">The call failed. The reason is <see cref="CallResult.CallbackExpired"/>,
    /// <see cref="CallResult.CallbackRevoked"/> or <see cref="CallResult.CallbackUnknown"/> if the callback is not
    /// valid any more.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    ValueTask<TReply> InvokeAsync<TRequest, TReply>(
        RemoteCallback<TRequest, TReply> callback,
        TRequest request,
        JsonTypeInfo<TRequest> requestType,
        JsonTypeInfo<TReply> replyType,
        CallOptions? options = null,
        CancellationToken cancellationToken = default);

    /// <summary>Renews the lease of a remote callback that this node created, so that the callback stays
    /// valid.</summary>
    /// <param name="token">The callback's token.</param>
    /// <param name="lease">How long the callback stays valid from now. If null, <see cref="NodeOptions.CallbackLease"/>
    /// applies.</param>
    /// <returns>False if the callback does not exist on this node, or is no longer valid.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="lease"/> is not positive.</exception>
    bool Renew(string token, TimeSpan? lease = null);

    /// <summary>Revokes a callback of this node. Later calls fail with <see cref="CallResult.CallbackRevoked"/>;
    /// running calls continue.</summary>
    /// <param name="token">The callback's token.</param>
    /// <returns>False if the callback does not exist on this node, or is no longer valid.</returns>
    bool Revoke(string token);
}
