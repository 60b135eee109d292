namespace NodeGroups;

/// <summary>Extension methods that start and shut down nodes.</summary>
public static class ProcessExtensions
{
    /// <summary>The options of a remote spawn. Its timeout covers the child's startup plus an ordinary call.</summary>
    private static readonly CallOptions s_spawnCall = CallOptions.Default with
    {
        Timeout = new NodeProcessOptions().StartTimeout + CallOptions.Default.Timeout,
    };

    /// <summary>Starts a child node.</summary>
    /// <param name="node">The parent.</param>
    /// <param name="options">The child's options; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the call and shuts down any child that was started.</param>
    /// <returns>The running child, which is in the parent's view.</returns>
    /// <exception cref="SpawnFailedException">The child did not start. No process is left running.</exception>
    /// <exception cref="ArgumentException">An option is not valid.</exception>
    public static async ValueTask<NodeProcess> SpawnAsync(
        this INode node, NodeProcessOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(node);
        IReadOnlyList<NodeProcess> children =
            await node.SpawnManyAsync([options ?? new()], cancellationToken).ConfigureAwait(false);
        return children[0];
    }

    /// <summary>Starts a child node as a member of a group; see <see cref="IGroup.SpawnManyAsync"/>.</summary>
    /// <param name="group">The group.</param>
    /// <param name="options">The options; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the call and shuts down any child that was started.</param>
    /// <returns>The running child, which is in the view of every member.</returns>
    /// <exception cref="SpawnFailedException">The child did not start, or a member did not accept it. No process is
    /// left running.</exception>
    /// <exception cref="UnknownGroupException">This node no longer knows the group.</exception>
    /// <exception cref="ArgumentException">An option is not valid.</exception>
    public static async ValueTask<NodeProcess> SpawnAsync(
        this IGroup group, NodeProcessOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(group);
        IReadOnlyList<NodeProcess> children =
            await group.SpawnManyAsync([options ?? new()], cancellationToken).ConfigureAwait(false);
        return children[0];
    }

    /// <summary>Starts several child nodes with the same options. The children's names are numbered: <c>name-1</c>,
    /// <c>name-2</c>.</summary>
    /// <param name="node">The parent.</param>
    /// <param name="count">The number of children, limited by <see cref="ProcessSettings.ChildLimit"/>.</param>
    /// <param name="options">The options; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the call and shuts down any child that was started.</param>
    /// <returns>The children.</returns>
    /// <exception cref="SpawnFailedException">A child did not start. No process is left running.</exception>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="count"/> is negative or above 4,096.</exception>
    /// <exception cref="ArgumentException">An option is not valid.</exception>
    public static ValueTask<IReadOnlyList<NodeProcess>> SpawnManyAsync(
        this INode node, int count, NodeProcessOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(node);
        return node.SpawnManyAsync(Repeat(count, options), cancellationToken);
    }

    /// <summary>Starts several child nodes with the same options, as members of a group. The children's names are
    /// numbered: <c>name-1</c>, <c>name-2</c>.</summary>
    /// <param name="group">The group.</param>
    /// <param name="count">The number of children, limited by <see cref="ProcessSettings.ChildLimit"/>.</param>
    /// <param name="options">The options; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the call and shuts down any child that was started.</param>
    /// <returns>The children.</returns>
    /// <exception cref="SpawnFailedException">A child did not start, or a member did not accept it. No process is left
    /// running.</exception>
    /// <exception cref="UnknownGroupException">This node no longer knows the group.</exception>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="count"/> is negative or above 4,096.</exception>
    /// <exception cref="ArgumentException">An option is not valid.</exception>
    public static ValueTask<IReadOnlyList<NodeProcess>> SpawnManyAsync(
        this IGroup group, int count, NodeProcessOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(group);
        return group.SpawnManyAsync(Repeat(count, options), cancellationToken);
    }

    /// <summary>Shuts down all members of a group except this node; see
    /// <see cref="IGroup.StopMembersAsync"/>.</summary>
    /// <param name="group">The group.</param>
    /// <param name="cancellationToken">Cancels waiting. Members that were called still shut down.</param>
    /// <returns>True for each member that shuts down, or an error.</returns>
    /// <exception cref="UnknownGroupException">This node no longer knows the group.</exception>
    public static ValueTask<GroupReply<bool>> StopMembersAsync(
        this IGroup group, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(group);
        return group.StopMembersAsync(includeSelf: false, cancellationToken);
    }

    /// <summary>Shuts down another node gracefully. That node finishes running handlers and leaves the
    /// cluster.</summary>
    /// <param name="node">This node.</param>
    /// <param name="member">The node to shut down. It must allow the request with
    /// <see cref="ProcessSettings.AllowRemoteStop"/>.</param>
    /// <param name="cancellationToken">Cancels waiting for the reply.</param>
    /// <returns>A task that completes when the node begins to shut down.</returns>
    /// <exception cref="CallFailedException">The node did not reply or rejected the request.</exception>
    public static async ValueTask StopNodeAsync(
        this INode node, Member member, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(node);
        await node.CallAsync(member, RemoteControl.Stop, default, null, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Asks another node to start a child node. The child's options come from a launch profile of that other
    /// node.</summary>
    /// <param name="node">This node.</param>
    /// <param name="parent">The child's parent. It must allow the request with
    /// <see cref="ProcessSettings.AllowRemoteSpawn"/>.</param>
    /// <param name="profile">The name of the launch profile.</param>
    /// <param name="name">The child's name; null for the profile's.</param>
    /// <param name="startArgument">The argument of the start action; null for the profile's.</param>
    /// <param name="options">The timeout, which must cover the child's startup. If null, it is 35 seconds.</param>
    /// <param name="cancellationToken">Cancels the call and the child's startup.</param>
    /// <returns>The running child.</returns>
    /// <exception cref="CallFailedException">The node did not reply or rejected the request, or the child did not
    /// start.</exception>
    /// <exception cref="ArgumentException"><paramref name="profile"/> is not a valid name.</exception>
    public static ValueTask<RemoteNode> SpawnOnAsync(
        this INode node,
        Member parent,
        string profile,
        string? name = null,
        string? startArgument = null,
        CallOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(node);
        Protocol.NameRules.ThrowIfInvalid(profile);
        SpawnRequest request = new(profile, name, startArgument);
        return node.CallAsync(
            parent, RemoteControl.Spawn, request, options ?? s_spawnCall, cancellationToken);
    }

    private static NodeProcessOptions[] Repeat(int count, NodeProcessOptions? options)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, ProcessSettings.ChildLimitMaximum);
        NodeProcessOptions one = options ?? new();
        return one.Name is null
            ? [.. Enumerable.Repeat(one, count)]
            : [.. Enumerable.Range(1, count).Select(number => one with { Name = $"{one.Name}-{number}" })];
    }
}
