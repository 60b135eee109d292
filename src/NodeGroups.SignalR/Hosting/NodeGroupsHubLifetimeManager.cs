using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;

namespace NodeGroups.SignalR;

/// <summary>
/// The entry point through which SignalR uses the backplane. It checks the arguments of each call, and forwards the
/// call to a component of <see cref="Backplane"/>.
/// </summary>
internal sealed class NodeGroupsHubLifetimeManager<THub>(HubBackplane<THub> backplane) : HubLifetimeManager<THub>
    where THub : Hub
{
    private readonly Backplane _backplane = backplane.Value;

    public void OnMapped() => _ = _backplane.Role.BecomeServerAsync();

    public override Task OnConnectedAsync(HubConnectionContext connection)
    {
        ArgumentNullException.ThrowIfNull(connection);
        return _backplane.Groups.ConnectAsync(connection);
    }

    public override Task OnDisconnectedAsync(HubConnectionContext connection)
    {
        ArgumentNullException.ThrowIfNull(connection);
        _backplane.Groups.Disconnect(connection);
        return Task.CompletedTask;
    }

    public override Task SendAllAsync(
        string methodName, object?[] args, CancellationToken cancellationToken = default) =>
        SendAsync([RouteKey.All], [], methodName, args, cancellationToken);

    public override Task SendAllExceptAsync(
        string methodName,
        object?[] args,
        IReadOnlyList<string> excludedConnectionIds,
        CancellationToken cancellationToken = default) =>
        SendAsync([RouteKey.All], Copy(excludedConnectionIds), methodName, args, cancellationToken);

    public override Task SendConnectionAsync(
        string connectionId, string methodName, object?[] args, CancellationToken cancellationToken = default)
    {
        Task sending = SendAsync([RouteKey.Connection(connectionId)], [], methodName, args, cancellationToken);

        // SignalR itself also writes the message and then throws. The exception ends a hub's loop of sends to its
        // caller.
        return cancellationToken.IsCancellationRequested && _backplane.Router.IsOpenHere(connectionId)
            ? Task.FromCanceled(cancellationToken)
            : sending;
    }

    public override Task SendConnectionsAsync(
        IReadOnlyList<string> connectionIds,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default) => SendAsync(
            [.. Copy(connectionIds).Distinct().Select(RouteKey.Connection)], [], methodName, args, cancellationToken);

    public override Task SendGroupAsync(
        string groupName, string methodName, object?[] args, CancellationToken cancellationToken = default) =>
        SendAsync([RouteKey.Group(groupName)], [], methodName, args, cancellationToken);

    public override Task SendGroupsAsync(
        IReadOnlyList<string> groupNames,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default) =>
        SendAsync([.. Copy(groupNames).Select(RouteKey.Group)], [], methodName, args, cancellationToken);

    public override Task SendGroupExceptAsync(
        string groupName,
        string methodName,
        object?[] args,
        IReadOnlyList<string> excludedConnectionIds,
        CancellationToken cancellationToken = default) =>
        SendAsync([RouteKey.Group(groupName)], Copy(excludedConnectionIds), methodName, args, cancellationToken);

    public override Task SendUserAsync(
        string userId, string methodName, object?[] args, CancellationToken cancellationToken = default) =>
        SendAsync(userId is null ? [] : [RouteKey.User(userId)], [], methodName, args, cancellationToken);

    public override Task SendUsersAsync(
        IReadOnlyList<string> userIds,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default) =>
        SendAsync([.. Copy(userIds).Distinct().Select(RouteKey.User)], [], methodName, args, cancellationToken);

    public override Task AddToGroupAsync(
        string connectionId, string groupName, CancellationToken cancellationToken = default) =>
        ChangeGroupAsync(connectionId, groupName, isJoin: true, cancellationToken);

    public override Task RemoveFromGroupAsync(
        string connectionId, string groupName, CancellationToken cancellationToken = default) =>
        ChangeGroupAsync(connectionId, groupName, isJoin: false, cancellationToken);

    public override Task<T> InvokeConnectionAsync<T>(
        string connectionId, string methodName, object?[] args, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(connectionId);
        ArgumentNullException.ThrowIfNull(methodName);
        return _backplane.Invoker.InvokeAsync<T>(connectionId, methodName, args ?? [], cancellationToken);
    }

    public override Task SetConnectionResultAsync(string connectionId, CompletionMessage result)
    {
        ArgumentNullException.ThrowIfNull(connectionId);
        ArgumentNullException.ThrowIfNull(result);
        _backplane.Results.Complete(connectionId, result);
        return Task.CompletedTask;
    }

    public override bool TryGetReturnType(string invocationId, [NotNullWhen(true)] out Type? type) =>
        (type = _backplane.Results.FindReturnType(invocationId)) is not null;

    /// <summary>
    /// Copies names without nulls. As with Redis, null (a caller without a connection, or a missing user) addresses no
    /// client.
    /// </summary>
    private static string[] Copy(IReadOnlyList<string?>? names) => names is null ? [] : [.. names.OfType<string>()];

    /// <summary>
    /// Lets a token cancel only the wait, so that a call takes effect on all servers alike. As with Redis, a token that
    /// is already cancelled is ignored, because the connection's token always is in <c>OnDisconnectedAsync</c>.
    /// </summary>
    private static Task WaitAsync(Task call, CancellationToken cancellationToken) =>
        cancellationToken.IsCancellationRequested ? call : call.WaitAsync(cancellationToken);

    private Task SendAsync(
        RouteKey[] keys, string[] excluded, string methodName, object?[] args, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(methodName);
        InvocationMessage message = new(methodName, args ?? []);
        return WaitAsync(_backplane.Router.SendAsync(keys, excluded, message), cancellationToken);
    }

    private Task ChangeGroupAsync(
        string connectionId, string groupName, bool isJoin, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(connectionId);
        ArgumentNullException.ThrowIfNull(groupName);
        return WaitAsync(
            _backplane.Groups.ChangeAsync(new GroupChange(connectionId, groupName, isJoin)), cancellationToken);
    }
}
