namespace NodeGroups.Caching;

/// <summary>
/// Whether a cache's greeting lists a node, and when the sender met that node. A greeting is a message that names newly
/// met members (see <see cref="Greetings"/>).
/// </summary>
internal enum GreetedNode
{
    /// <summary>The greeting does not list the node.</summary>
    None,

    /// <summary>The node was a member when the greeter started, or soon after.</summary>
    AtStart,

    /// <summary>The node has joined the greeter's view later.</summary>
    Later,
}

/// <summary>
/// Encodes and decodes greetings: messages in which a HybridCache or FusionCache lists the IDs of the members that it
/// has just met. A member that is greeted late can conclude that two clusters have merged.
/// </summary>
/// <remarks>
/// The members met at the sender's startup (<see cref="GreetedNode.AtStart"/>) are listed with all ID bits inverted.
/// </remarks>
internal static class Greetings
{
    public static Invalidation Create(IReadOnlyList<Member> members, GreetedNode greeted)
    {
        byte[] ids = new byte[members.Count * NodeId.SizeInBytes];
        for (int i = 0; i < members.Count; i++)
        {
            members[i].Id.Write(ids.AsSpan(i * NodeId.SizeInBytes));
        }

        if (greeted == GreetedNode.AtStart)
        {
            Invert(ids);
        }

        return new Invalidation(InvalidationKind.Greeting, ids);
    }

    /// <returns>How the greeting names a node; null if it is damaged.</returns>
    public static GreetedNode? Read(ReadOnlySpan<byte> ids, NodeId node)
    {
        if (ids.Length % NodeId.SizeInBytes != 0)
        {
            return null;
        }

        Span<byte> id = stackalloc byte[NodeId.SizeInBytes];
        node.Write(id);
        if (ids.IndexOf(id) >= 0)
        {
            return GreetedNode.Later;
        }

        Invert(id);
        return ids.IndexOf(id) >= 0 ? GreetedNode.AtStart : GreetedNode.None;
    }

    private static void Invert(Span<byte> bytes)
    {
        foreach (ref byte value in bytes)
        {
            value = (byte)~value;
        }
    }
}
