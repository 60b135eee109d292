using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>
/// The <see cref="INode"/> that dependency injection provides. It is a proxy that can be resolved before the real node
/// has started.
/// </summary>
/// <remarks>The proxies of two service providers are equal if they share a node.</remarks>
internal sealed class NodeProxy(NodeStarter starter) : INode, INodeInternals, IDisposable
{
    private ApplicationNode Shared => starter.Shared;

    public NodeContext Context => ((INodeInternals)starter.Running).Context;

    public NodeId Id => starter.Running.Id;

    public string Name => starter.Running.Name;

    public NodeAddress Address => starter.Running.Address;

    public IGroup All => starter.Running.All;

    public IGroup Local => starter.Running.Local;

    public IGroupRegistry Groups => starter.Running.Groups;

    public IReadOnlyList<string> Methods => starter.Running.Methods;

    public ICallbackRegistry Callbacks => starter.Running.Callbacks;

    public IServiceCatalogue Catalogue => starter.Running.Catalogue;

    public IReadOnlyList<NodeProcess> Children => starter.Running.Children;

    public Task Stopped => starter.Running.Stopped;

    public ValueTask<IGroup> JoinAsync(GroupName group, GroupOptions? options, CancellationToken cancellationToken) =>
        starter.Running.JoinAsync(group, options, cancellationToken);

    public IDisposable Handle<TRequest, TReply>(
        RpcMethod<TRequest, TReply> method,
        Func<TRequest, CallContext, CancellationToken, ValueTask<TReply>> handler) =>
        starter.Running.Handle(method, handler);

    public ValueTask<TReply> CallAsync<TRequest, TReply>(
        NodeAddress address,
        RpcMethod<TRequest, TReply> method,
        TRequest request,
        CallOptions? options,
        CancellationToken cancellationToken) =>
        starter.Running.CallAsync(address, method, request, options, cancellationToken);

    public ValueTask<TReply> CallAsync<TRequest, TReply>(
        Member member,
        RpcMethod<TRequest, TReply> method,
        TRequest request,
        CallOptions? options,
        CancellationToken cancellationToken) =>
        starter.Running.CallAsync(member, method, request, options, cancellationToken);

    public ValueTask<IReadOnlyList<NodeProcess>> SpawnManyAsync(
        IReadOnlyList<NodeProcessOptions> options, CancellationToken cancellationToken) =>
        starter.Running.SpawnManyAsync(options, cancellationToken);

    public void SetTag(string name, string? value) => starter.Running.SetTag(name, value);

    public NodeStatus GetStatus() => starter.Running.GetStatus();

    public NodeHealth GetHealth() => starter.Current?.GetHealth()
        ?? new NodeHealth(IsReady: false, IsLive: true, IsAlone: false, "The node has not started.");

    public Task WhenStartedAsync(CancellationToken cancellationToken) => Shared.WhenStartedAsync(cancellationToken);

    public Task EnsureStartedAsync(CancellationToken cancellationToken) => starter.StartAsync(StartCause.Send, cancellationToken);

    public void HandOverAtStop(Func<INode?, CancellationToken, Task> handOver) => Shared.HandOverAtStop(handOver);

    public ValueTask DisposeAsync() => starter.DisposeAsync();

    public void Dispose() => ((IDisposable)starter).Dispose();

    public override bool Equals(object? obj) => obj is NodeProxy other && other.Shared == Shared;

    public override int GetHashCode() => Shared.GetHashCode();
}
