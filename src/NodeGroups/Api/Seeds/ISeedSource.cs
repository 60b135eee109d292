namespace NodeGroups;

/// <summary>Finds seed nodes, for example in the registry of a cloud. See
/// <see cref="NodeOptions.SeedSources"/>.</summary>
public interface ISeedSource
{
    /// <summary>Finds the addresses of nodes that may be running.</summary>
    /// <param name="cancellationToken">Is cancelled after 5 seconds, and when the node stops.</param>
    /// <returns>The addresses. This node's own and those of stopped nodes can be among them, and a name can stand for
    /// several nodes.</returns>
    /// <remarks>The node calls this every second until it has joined, and then every
    /// <see cref="Protocol.MembershipSettings.RejoinInterval"/>, to find parts of the cluster that it does not see. If
    /// this throws or finds nothing, the node logs the reason and keeps the addresses it has. Throw if you
    /// cannot find out: a seed node then waits longer before it starts alone than after an empty list. A node that has
    /// shared values also calls this when it stops, to find its successor. Calls can overlap.</remarks>
    ValueTask<IReadOnlyList<NodeAddress>> FindAsync(CancellationToken cancellationToken);
}
