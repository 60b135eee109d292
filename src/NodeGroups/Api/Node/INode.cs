using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>A running member of the cluster. Joins groups, handles calls and calls other nodes. Thread-safe.</summary>
/// <remarks>
/// <para>Start one with <see cref="Node.StartAsync"/>.</para>
/// <para>
/// Disposing a node leaves the cluster: running handlers finish, services and child nodes stop, connections close. Handlers
/// and services can use the node until they return. Disposing takes at most about 14 seconds, plus the grace of the child nodes.
/// Members that are still receiving this node's last messages can add five minutes before its handlers finish, and again
/// afterwards. After that, methods throw
/// <see cref="ObjectDisposedException"/>, streams end, and properties keep their last value.
/// </para>
/// <para>Work on keys that the node owns is cancelled first, and has its <c>OwnerOptions.HandOverTimeout</c> on top,
/// 30 seconds by default. In a container, subscribers and the hand-over of caches add their times, too.</para>
/// <para>Running handlers have two seconds to finish, and can call and gossip until then. A host that stops the node has
/// <see href="../docs/hosting.md#the-time-for-a-stop">other limits</see>.</para>
/// </remarks>
public interface INode : IAsyncDisposable
{
    /// <summary>Gets the id of this node. It is random, so a restarted node has another one.</summary>
    NodeId Id { get; }

    /// <summary>Gets the name from <see cref="NodeOptions.Name"/>. Nodes can share a name.</summary>
    string Name { get; }

    /// <summary>Gets the address at which other nodes reach this one. The port is never 0.</summary>
    NodeAddress Address { get; }

    /// <summary>Gets the built-in group <c>all</c>, to which every node belongs.</summary>
    IGroup All { get; }

    /// <summary>Gets the built-in group <c>local</c>, whose only member is this node.</summary>
    IGroup Local { get; }

    /// <summary>Gets the groups that this node knows. Also defines groups by a list of addresses.</summary>
    IGroupRegistry Groups { get; }

    /// <summary>Gets the names of all methods that have a handler here, sorted. Built-in ones are included.</summary>
    IReadOnlyList<string> Methods { get; }

    /// <summary>Gets the remote callbacks of this node. Also invokes those of other nodes.</summary>
    ICallbackRegistry Callbacks { get; }

    /// <summary>Gets the services that this node offers to its groups.</summary>
    IServiceCatalogue Catalogue { get; }

    /// <summary>Gets the running child nodes that this node has spawned, sorted by name.</summary>
    IReadOnlyList<NodeProcess> Children { get; }

    /// <summary>Gets a task that completes when the node has stopped, for whatever reason.</summary>
    Task Stopped { get; }

    /// <summary>Joins a live group.</summary>
    /// <param name="group">The group's name. <c>all</c> and <c>local</c> are reserved.</param>
    /// <param name="options">How messages spread in the group. If null, the group's present options apply, or
    /// <see cref="NodeOptions.GroupDefaults"/> if it is new.</param>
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

    /// <summary>Registers the handler of a method. It runs for each call and each gossiped invocation.</summary>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <typeparam name="TReply">The result's type.</typeparam>
    /// <param name="method">The method.</param>
    /// <param name="handler">The handler. Its token is cancelled when the caller cancels the call or the node stops. If
    /// it throws, the caller gets the exception's type name and message.</param>
    /// <returns>A registration. Dispose it to remove the handler; running invocations continue.</returns>
    /// <remarks>Handlers run concurrently on the thread pool, up to <see cref="NodeOptions.HandlerConcurrencyLimit"/>.
    /// They should not block threads. If they do, the pool has to add threads, which delays calls. Log event 1303 names
    /// such a handler.</remarks>
    /// <exception cref="InvalidOperationException">The method already has a handler.</exception>
    /// <exception cref="ArgumentException">The method's name is reserved (<c>nodegroups.</c>...).</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    IDisposable Handle<TRequest, TReply>(
        RpcMethod<TRequest, TReply> method, Func<TRequest, CallContext, CancellationToken, ValueTask<TReply>> handler);

    /// <summary>Calls the node at an address. It can be this node.</summary>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <typeparam name="TReply">The result's type.</typeparam>
    /// <param name="address">The address.</param>
    /// <param name="method">The method.</param>
    /// <param name="request">The argument.</param>
    /// <param name="options">The time-out. If null, <see cref="CallOptions.Default"/> applies.</param>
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

    /// <summary>Calls a member. If it has restarted, the call fails, even if the new node has the same
    /// address.</summary>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <typeparam name="TReply">The result's type.</typeparam>
    /// <param name="member">The member, from a <see cref="GroupView"/>.</param>
    /// <param name="method">The method.</param>
    /// <param name="request">The argument.</param>
    /// <param name="options">The time-out. If null, <see cref="CallOptions.Default"/> applies.</param>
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

    /// <summary>Starts child nodes in parallel. If one fails, all are stopped.</summary>
    /// <param name="options">The options of each child.</param>
    /// <param name="cancellationToken">Cancels the call and stops the children.</param>
    /// <returns>The children, in the order of the options. Each has joined the cluster and is in this node's
    /// view.</returns>
    /// <exception cref="SpawnFailedException">A child did not start.</exception>
    /// <exception cref="ArgumentException">An option is not valid.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has left the cluster.</exception>
    ValueTask<IReadOnlyList<NodeProcess>> SpawnManyAsync(
        IReadOnlyList<NodeProcessOptions> options, CancellationToken cancellationToken = default);

    /// <summary>Sets or removes a tag of this node, which all nodes see in <see cref="Member.Tags"/>.</summary>
    /// <param name="name">The tag's name. See <see cref="NameRules"/>.</param>
    /// <param name="value">The value; null to remove the tag.</param>
    /// <remarks>Views change shortly afterwards, this node's too. A node announces its tags at most once a second, so
    /// members may see only the last of several changes.</remarks>
    /// <exception cref="ArgumentException">The name is not valid or is reserved (<c>nodegroups.</c>...), or the node
    /// would have more than 32 tags, or more than 1 KiB of names and values.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    void SetTag(string name, string? value) =>
        throw new NotSupportedException($"{GetType().Name} does not implement {nameof(SetTag)}.");

    /// <summary>Returns the present status of this node. Sends no message.</summary>
    /// <returns>The status.</returns>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    NodeStatus GetStatus();

    /// <summary>Returns whether this node is ready for work, and whether a restart is needed. Sends no
    /// message.</summary>
    /// <returns>The health. It can be read at any time, also before the start and after the end.</returns>
    /// <remarks>A blocked loop is reported from the second call on, if that comes at least ten seconds after the
    /// first.</remarks>
    NodeHealth GetHealth() => Stopped.IsCompleted
        ? new NodeHealth(IsReady: false, IsLive: false, IsAlone: false, "The node has stopped.")
        : new NodeHealth(IsReady: true, IsLive: true, IsAlone: false, "The node is up.");
}
