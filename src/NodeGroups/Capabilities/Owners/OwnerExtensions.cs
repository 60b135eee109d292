using NodeGroups.Owners;
using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>Divides keys among the members of a group.</summary>
/// <remarks>Each node computes the owners from its own view. This is no lock: during a network split, or if a process
/// freezes, two members can work on one key.</remarks>
public static class OwnerExtensions
{
    /// <summary>Finds the member that owns a key. Sends no message.</summary>
    /// <param name="view">The members.</param>
    /// <param name="key">The key, which is case-sensitive.</param>
    /// <returns>The owner; null if the view is empty. Nodes of all versions get the same result from the same
    /// members.</returns>
    /// <remarks>The result depends on the members' addresses, so a node that restarts at its address gets its keys
    /// back. When a member joins or leaves, only its own keys move.</remarks>
    public static Member? FindOwner(this GroupView view, string key)
    {
        ArgumentNullException.ThrowIfNull(view);
        ArgumentNullException.ThrowIfNull(key);
        return OwnerHash.FindOwner(OwnerHash.Of(key), view.AsSpan());
    }

    /// <summary>Joins a live group, and runs work for each key while this node owns it.</summary>
    /// <param name="node">The node.</param>
    /// <param name="group">The group. Only nodes that run this work may join it, because every member owns
    /// keys.</param>
    /// <param name="keys">All keys, which are copied. Every member must pass the same.</param>
    /// <param name="work">The work on one key. It must end when its token is cancelled. If it throws, it starts again
    /// after a second, then two, up to a minute. If it returns, it is over until the key has had another owner.</param>
    /// <param name="options">The options. If null, the defaults apply.</param>
    /// <param name="cancellationToken">Stops the work, and then leaves the group.</param>
    /// <returns>A task that runs until it is cancelled or the node stops. It ends after the work, for which it waits at
    /// most <see cref="OwnerOptions.HandOverTimeout"/>.</returns>
    /// <remarks>Work starts when this node has owned the key for two seconds, and the other members have reported that
    /// they do not work on it. It waits at most <see cref="OwnerOptions.HandOverTimeout"/> for a member that still
    /// works, and 5 seconds for one that does not answer. If the work on all its keys keeps failing, the node leaves
    /// the group for a while, unless too few members would remain.</remarks>
    /// <exception cref="ArgumentException">The group's name is reserved or missing, a key is null, or an option is out
    /// of range.</exception>
    /// <exception cref="InvalidOperationException">This node already runs work in the group, or the group is defined by
    /// a list of addresses here.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node was stopping before it had joined the group.</exception>
    public static Task RunOwnedAsync(
        this INode node,
        GroupName group,
        IEnumerable<string> keys,
        Func<string, CancellationToken, Task> work,
        OwnerOptions? options = null,
        CancellationToken cancellationToken = default) =>
        RunAsync(node, group, keys, work, options, hasProbation: false, cancellationToken);

    /// <summary>Runs work on one of the nodes that call this method with the same name, and moves it when that node
    /// leaves or fails.</summary>
    /// <param name="node">The node.</param>
    /// <param name="name">The name of the work. It is the live group that the node joins, and its only key.</param>
    /// <param name="work">The work. It must end when its token is cancelled.</param>
    /// <param name="options">The options. If null, the defaults apply.</param>
    /// <param name="cancellationToken">Stops the work, and then leaves the group.</param>
    /// <returns>A task that runs until it is cancelled or the node stops.</returns>
    /// <remarks>The rules and exceptions of <see cref="RunOwnedAsync"/> apply. But a node that would take the work from
    /// another joins only after 30 seconds or more, or when the group has too few members.</remarks>
    public static Task RunOnOneAsync(
        this INode node,
        GroupName name,
        Func<CancellationToken, Task> work,
        OwnerOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        return RunAsync(
            node, name, [name.Value], (_, stop) => work(stop), options, hasProbation: true, cancellationToken);
    }

    /// <summary>Calls the member that owns a key in this node's view, and no other.</summary>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <typeparam name="TReply">The result's type.</typeparam>
    /// <param name="node">The node. It need not be a member of the group.</param>
    /// <param name="group">The group.</param>
    /// <param name="key">The key. It is not sent, so put it into the argument if the handler needs it.</param>
    /// <param name="method">The method.</param>
    /// <param name="request">The argument.</param>
    /// <param name="options">The time-out. If null, <see cref="CallOptions.Default"/> applies.</param>
    /// <param name="cancellationToken">Cancels the call and the handler.</param>
    /// <returns>The handler's result.</returns>
    /// <remarks>While a key moves, the call can reach a member whose work on it has ended or not yet started. The
    /// handler must be able to refuse it.</remarks>
    /// <exception cref="CallFailedException">The call failed, or the group has no members.</exception>
    /// <exception cref="UnknownGroupException">This node does not know the group.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    public static async ValueTask<TReply> CallOwnerAsync<TRequest, TReply>(
        this INode node,
        GroupName group,
        string key,
        RpcMethod<TRequest, TReply> method,
        TRequest request,
        CallOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(node);
        ArgumentNullException.ThrowIfNull(key);
        ArgumentNullException.ThrowIfNull(method);
        IGroup members = node.Groups.Find(group) ?? throw new UnknownGroupException(group);
        Member owner = members.View.FindOwner(key)
            ?? throw new CallFailedException(CallFailure.NoMembers(group, method.Name));
        return await members.CallAsync(owner, method, request, options, cancellationToken).ConfigureAwait(false);
    }

    private static Task RunAsync(
        INode node,
        GroupName group,
        IEnumerable<string> keys,
        Func<string, CancellationToken, Task> work,
        OwnerOptions? options,
        bool hasProbation,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(node);
        ArgumentNullException.ThrowIfNull(keys);
        ArgumentNullException.ThrowIfNull(work);
        GroupArguments.ThrowIfNotDefinable(group);
        options ??= new OwnerOptions();
        options.Validate();
        string[] distinct = [.. keys.Distinct(StringComparer.Ordinal)];
        return Array.Exists(distinct, static key => key is null)
            ? throw new ArgumentException("The keys must not contain null.", nameof(keys))
            : OwnedWork.RunAsync(node, group, distinct, work, options, hasProbation, cancellationToken);
    }
}
