namespace NodeGroups;

/// <summary>Finds seed nodes, for example in a cloud provider's service registry. See
/// <see cref="NodeOptions.SeedSources"/>.</summary>
public interface ISeedSource
{
    /// <summary>Finds the addresses of nodes that may be running.</summary>
    /// <param name="cancellationToken">A token that is cancelled after 5 seconds, or when the node shuts down.</param>
    /// <returns>The addresses. The list can include this node and stopped nodes, and a host name can resolve to several
    /// nodes.</returns>
    /// <remarks>
    /// <para>The node calls this method every second until it has joined. It then calls it every
    /// <see cref="Protocol.MembershipSettings.RejoinInterval"/>, to find parts of the cluster that it does not see. A
    /// node with shared values also calls it during shutdown, to find its successor. Calls can overlap.</para>
    /// <para>If the method throws or returns no addresses, the node logs the reason and keeps the addresses that it
    /// already has. If the lookup fails, throw instead of returning an empty list. After an exception, a seed node
    /// waits longer before it starts its own cluster.</para>
    /// </remarks>
    ValueTask<IReadOnlyList<NodeAddress>> FindAsync(CancellationToken cancellationToken);
}
