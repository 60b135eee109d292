namespace NodeGroups;

/// <content>Status and administration on every member.</content>
public partial interface IGroup
{
    /// <summary>Gets the status of every member, and their totals.</summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The status of each member, or its error.</returns>
    /// <exception cref="UnknownGroupException">This node no longer knows the group.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    ValueTask<GroupStatus> GetStatusAsync(CancellationToken cancellationToken = default);

    /// <summary>Defines a group on every member, as <see cref="IGroupRegistry.Put"/> does on this node.</summary>
    /// <param name="group">The group to define.</param>
    /// <param name="members">The addresses of its members.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The new view of the group on each member, or its error.</returns>
    /// <exception cref="ArgumentException">The name is reserved or missing.</exception>
    /// <exception cref="UnknownGroupException">This node no longer knows the group.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    ValueTask<GroupReply<GroupView>> PutGroupAsync(
        GroupName group, IEnumerable<NodeAddress> members, CancellationToken cancellationToken = default);

    /// <summary>Defines a group and its options on every member.</summary>
    /// <param name="group">The group to define.</param>
    /// <param name="members">The addresses of its members.</param>
    /// <param name="options">How messages spread in the group. A member that does not know the strategy (see
    /// <see cref="NodeOptions.Strategies"/>) returns an error and keeps its definition.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The new view of the group on each member, or its error.</returns>
    /// <exception cref="ArgumentException">The name is reserved or missing, or an option contains a callback
    /// (<see cref="Fanout.Of"/>), which cannot be sent.</exception>
    /// <exception cref="UnknownGroupException">This node no longer knows the group.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    ValueTask<GroupReply<GroupView>> PutGroupAsync(
        GroupName group,
        IEnumerable<NodeAddress> members,
        GroupOptions options,
        CancellationToken cancellationToken = default);

    /// <summary>Asks every member for its view of the specified group.</summary>
    /// <param name="group">The group to query.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The view of each member, or an error if the member does not know the group.</returns>
    /// <exception cref="ArgumentException">The name is missing.</exception>
    /// <exception cref="UnknownGroupException">This node no longer knows the group.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    ValueTask<GroupReply<GroupView>> GetGroupAsync(GroupName group, CancellationToken cancellationToken = default);

    /// <summary>Adds an address to a defined group on every member.</summary>
    /// <param name="group">The group to change.</param>
    /// <param name="member">The address to add.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>For each member, whether its definition has changed.</returns>
    /// <exception cref="ArgumentException">The name is reserved or missing, or the address has no host or
    /// port.</exception>
    /// <exception cref="UnknownGroupException">This node no longer knows the group.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    ValueTask<GroupReply<bool>> AddToGroupAsync(
        GroupName group, NodeAddress member, CancellationToken cancellationToken = default);

    /// <summary>Removes an address from a defined group on every member.</summary>
    /// <param name="group">The group to change.</param>
    /// <param name="member">The address to remove.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>For each member, whether its definition has changed.</returns>
    /// <exception cref="ArgumentException">The name is reserved or missing, or the address has no host or
    /// port.</exception>
    /// <exception cref="UnknownGroupException">This node no longer knows the group.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    ValueTask<GroupReply<bool>> RemoveFromGroupAsync(
        GroupName group, NodeAddress member, CancellationToken cancellationToken = default);

    /// <summary>Deletes a defined group on every member.</summary>
    /// <param name="group">The group to delete.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>True for each member that deleted the group, or an error if the group is not defined there.</returns>
    /// <exception cref="ArgumentException">The name is reserved or missing.</exception>
    /// <exception cref="UnknownGroupException">This node no longer knows the group.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    ValueTask<GroupReply<bool>> DeleteGroupAsync(GroupName group, CancellationToken cancellationToken = default);
}
