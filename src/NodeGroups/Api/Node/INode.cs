using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>Represents this process in the cluster. Use it to join groups, handle calls and call other nodes. This type
/// is thread-safe.</summary>
/// <remarks>
/// <para>Get the node by dependency injection after <c>AddNodeGroups</c>, or start one with
/// <see cref="Node.StartAsync"/>.</para>
/// <para>Disposing the node shuts it down gracefully. It cancels its jobs, lets running handlers finish, stops its
/// services and child nodes, and closes its connections. Running handlers can use the node until they return.
/// Afterwards, methods throw <see cref="ObjectDisposedException"/>, streams end, and properties keep their last
/// value.</para>
/// <para>Without a host, handlers have two seconds to finish, and disposal takes up to about 14 seconds. Jobs, child
/// nodes, subscribers, caches and members on a slow link can <see href="../docs/reference/lifecycle.md#shutdown">extend
/// that time</see>. In a host, your code has until its <c>ShutdownTimeout</c>, and the node's last steps can take a few
/// seconds more.</para>
/// </remarks>
public interface INode : IAsyncDisposable
{
    /// <summary>Gets the random ID of this node. A restarted node has a new ID.</summary>
    NodeId Id { get; }

    /// <summary>Gets the name from <see cref="NodeOptions.Name"/>. Nodes can share a name.</summary>
    string Name { get; }

    /// <summary>Gets the address at which other nodes reach this one. The port is never 0.</summary>
    NodeAddress Address { get; }

    /// <summary>Gets the built-in group <c>all</c>, to which every node belongs.</summary>
    IGroup All { get; }

    /// <summary>Gets the built-in group <c>local</c>, whose only member is this node.</summary>
    IGroup Local { get; }

    /// <summary>Gets the registry of the groups that this node knows. Use the registry to find a group, or to define a
    /// group by listing its members' addresses.</summary>
    IGroupRegistry Groups { get; }

    /// <summary>Gets the sorted names of all methods that this node handles, including built-in methods.</summary>
    IReadOnlyList<string> Methods { get; }

    /// <summary>Gets the registry of remote callbacks. Use it to manage this node's callbacks, and to invoke the
    /// callbacks of other nodes.</summary>
    ICallbackRegistry Callbacks { get; }

    /// <summary>Gets the services that this node offers to its groups.</summary>
    IServiceCatalogue Catalogue { get; }

    /// <summary>Gets the running child nodes that this node has spawned, sorted by name.</summary>
    IReadOnlyList<NodeProcess> Children { get; }

    /// <summary>Gets a task that completes when the node has stopped, for whatever reason.</summary>
    Task Stopped { get; }

    /// <summary>Joins a live group.</summary>
    /// <param name="group">The group's name. <c>all</c> and <c>local</c> are reserved.</param>
    /// <param name="options">How messages spread in the group. If null, the node adopts the group's current options, or
    /// uses <see cref="NodeOptions.GroupDefaults"/> for a new group.</param>
    /// <param name="cancellationToken">Cancels the call and leaves the group if this call joined it.</param>
    /// <returns>The group, with this node as a member. Dispose it to leave; if you joined twice, dispose
    /// both.</returns>
    /// <remarks>Before it returns, the node also adopts the group's services and schedules from another member. If this
    /// takes longer than five seconds, it continues in the background.</remarks>
    /// <exception cref="ArgumentException">The name is reserved or missing, or an option is not valid.</exception>
    /// <exception cref="InvalidOperationException">The group is defined by a list of addresses here, or the node has
    /// reached the limit of 1,024 groups.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has left the cluster.</exception>
    ValueTask<IGroup> JoinAsync(
        GroupName group, GroupOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Registers the handler of a method, for direct calls and for calls by gossip.</summary>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <typeparam name="TReply">The result's type.</typeparam>
    /// <param name="method">The method.</param>
    /// <param name="handler">The handler. Its token is cancelled when the caller cancels the call or the node shuts
    /// down. If it throws, the caller gets the exception's type name and message.</param>
    /// <returns>A registration. Dispose it to remove the handler; running invocations continue.</returns>
    /// <remarks>Handlers run concurrently on the thread pool, up to <see cref="NodeOptions.HandlerConcurrencyLimit"/>.
    /// They should not block threads. If they do, the pool has to add threads, which delays calls. Log event 1303 names
    /// such a handler.</remarks>
    /// <exception cref="InvalidOperationException">The method already has a handler.</exception>
    /// <exception cref="ArgumentException">The method's name is reserved (<c>nodegroups.</c>...).</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    IDisposable Handle<TRequest, TReply>(
        RpcMethod<TRequest, TReply> method, Func<TRequest, CallContext, CancellationToken, ValueTask<TReply>> handler);

    /// <summary>Calls the node at an address, which can be this node's own address.</summary>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <typeparam name="TReply">The result's type.</typeparam>
    /// <param name="address">The address.</param>
    /// <param name="method">The method.</param>
    /// <param name="request">The argument.</param>
    /// <param name="options">The timeout. If null, <see cref="CallOptions.Default"/> applies.</param>
    /// <param name="cancellationToken">Cancels the call and the handler.</param>
    /// <returns>The handler's result.</returns>
    /// <exception cref="ArgumentException">The argument is larger than
    /// <see cref="TransportLimits.FrameBytes"/> minus 1 KiB, or an option is out of range.</exception>
    /// <exception cref="CallFailedException">The call failed; <see cref="CallFailedException.Status"/> tells
    /// how.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    ValueTask<TReply> CallAsync<TRequest, TReply>(
        NodeAddress address,
        RpcMethod<TRequest, TReply> method,
        TRequest request,
        CallOptions? options = null,
        CancellationToken cancellationToken = default);

    /// <summary>Calls a member. If the member has restarted, the call fails, even if the new node has the same
    /// address.</summary>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <typeparam name="TReply">The result's type.</typeparam>
    /// <param name="member">The member, from a <see cref="GroupView"/>.</param>
    /// <param name="method">The method.</param>
    /// <param name="request">The argument.</param>
    /// <param name="options">The timeout. If null, <see cref="CallOptions.Default"/> applies.</param>
    /// <param name="cancellationToken">Cancels the call and the handler.</param>
    /// <returns>The handler's result.</returns>
    /// <exception cref="ArgumentException">The argument is larger than
    /// <see cref="TransportLimits.FrameBytes"/> minus 1 KiB, or an option is out of range.</exception>
    /// <exception cref="CallFailedException">The call failed; <see cref="CallFailedException.Status"/> tells
    /// how.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    ValueTask<TReply> CallAsync<TRequest, TReply>(
        Member member,
        RpcMethod<TRequest, TReply> method,
        TRequest request,
        CallOptions? options = null,
        CancellationToken cancellationToken = default);

    /// <summary>Starts child nodes in parallel. If one fails to start, all are killed.</summary>
    /// <param name="options">The options of each child.</param>
    /// <param name="cancellationToken">Cancels the call and shuts the children down.</param>
    /// <returns>The children, in the order of the options. Each has joined the cluster and is in this node's
    /// view.</returns>
    /// <exception cref="SpawnFailedException">A child did not start.</exception>
    /// <exception cref="ArgumentException">An option is not valid.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has left the cluster.</exception>
    ValueTask<IReadOnlyList<NodeProcess>> SpawnManyAsync(
        IReadOnlyList<NodeProcessOptions> options, CancellationToken cancellationToken = default);

    /// <summary>Sets or removes a tag of this node, which all nodes see in <see cref="Member.Tags"/>.</summary>
    /// <param name="name">The tag's name. See the
    /// <see href="../docs/reference/limits.md#names">rules for names</see>.</param>
    /// <param name="value">The value; null to remove the tag.</param>
    /// <remarks>All views, including this node's, change shortly afterwards. A node announces its tags at most once per
    /// second, so members may see only the last of several changes.</remarks>
    /// <exception cref="ArgumentException">The name is not valid or is reserved (<c>nodegroups.</c>...), or the node
    /// would have more than 32 tags, or more than 1 KiB of names and values.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    void SetTag(string name, string? value) =>
        throw new NotSupportedException($"{GetType().Name} does not implement {nameof(SetTag)}.");

    /// <summary>Returns the current status of this node, without contacting other nodes.</summary>
    /// <returns>The status.</returns>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    NodeStatus GetStatus();

    /// <summary>Returns the readiness and liveness of this node, without contacting other nodes.</summary>
    /// <returns>The health. You can read it at any time, even before startup and after shutdown.</returns>
    /// <remarks>Detecting a hung node takes two calls that are at least ten seconds apart.</remarks>
    NodeHealth GetHealth() => Stopped.IsCompleted
        ? new NodeHealth(IsReady: false, IsLive: false, IsAlone: false, "The node has stopped.")
        : new NodeHealth(IsReady: true, IsLive: true, IsAlone: false, "The node is up.");
}
