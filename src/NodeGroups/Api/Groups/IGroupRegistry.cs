using System.Diagnostics.CodeAnalysis;

namespace NodeGroups;

/// <summary>Lets you find the groups that a node knows, and define a group by listing its members' addresses. This type
/// is thread-safe.</summary>
/// <remarks>Definitions apply to this node only. To define a group on several nodes, see
/// <see cref="IGroup.PutGroupAsync(GroupName, IEnumerable{NodeAddress}, CancellationToken)"/>.</remarks>
public interface IGroupRegistry
{
    /// <summary>Gets the sorted names of all groups that this node knows, including the built-in groups.</summary>
    IReadOnlyList<GroupName> Names { get; }

    /// <summary>Defines a group, or replaces the members of a defined group.</summary>
    /// <param name="group">The group's name. <c>all</c> and <c>local</c> are reserved.</param>
    /// <param name="members">The members' addresses. Duplicates are ignored.</param>
    /// <param name="options">How messages spread in the group. If null, a defined group keeps its options, and a new
    /// one gets <see cref="NodeOptions.GroupDefaults"/>.</param>
    /// <returns>The group.</returns>
    /// <exception cref="ArgumentException">The name is reserved or missing, or an address has no host or
    /// port.</exception>
    /// <exception cref="InvalidOperationException">This node has joined a live group of that name, or has reached the
    /// limit of 1,024 groups.</exception>
    /// <exception cref="ObjectDisposedException">The node has left the cluster.</exception>
    IGroup Put(GroupName group, IEnumerable<NodeAddress> members, GroupOptions? options = null);

    /// <summary>Gets the current view of a built-in, live or defined group.</summary>
    /// <param name="group">The group's name.</param>
    /// <returns>The current view.</returns>
    /// <exception cref="UnknownGroupException">This node does not know the group.</exception>
    GroupView Get(GroupName group);

    /// <summary>Gets the current view of a group, if this node knows the group.</summary>
    /// <param name="group">The group's name.</param>
    /// <param name="view">The current view, or null.</param>
    /// <returns>Whether this node knows the group.</returns>
    bool TryGet(GroupName group, [NotNullWhen(true)] out GroupView? view);

    /// <summary>Finds a built-in, live or defined group by its name.</summary>
    /// <param name="group">The group's name.</param>
    /// <returns>The group, or null if this node does not know it. You need not dispose it.</returns>
    IGroup? Find(GroupName group);

    /// <summary>Adds an address to a defined group.</summary>
    /// <param name="group">The group's name.</param>
    /// <param name="member">The address to add.</param>
    /// <returns>False if the group is not defined here or already has the address.</returns>
    /// <exception cref="ArgumentException">The name is reserved or missing, or the address has no host or
    /// port.</exception>
    /// <exception cref="ObjectDisposedException">The node has left the cluster.</exception>
    bool Add(GroupName group, NodeAddress member);

    /// <summary>Removes an address from a defined group.</summary>
    /// <param name="group">The group's name.</param>
    /// <param name="member">The address to remove.</param>
    /// <returns>False if the group is not defined here or does not have the address.</returns>
    /// <exception cref="ArgumentException">The name is reserved or missing.</exception>
    /// <exception cref="ObjectDisposedException">The node has left the cluster.</exception>
    bool Remove(GroupName group, NodeAddress member);

    /// <summary>Deletes a defined group.</summary>
    /// <param name="group">The group's name.</param>
    /// <exception cref="ArgumentException">The name is reserved or missing.</exception>
    /// <exception cref="UnknownGroupException">The group is not defined here.</exception>
    /// <exception cref="InvalidOperationException">This node has joined a live group of that name.</exception>
    /// <exception cref="ObjectDisposedException">The node has left the cluster.</exception>
    void Delete(GroupName group);
}
