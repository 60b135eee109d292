namespace NodeGroups.Caching;

/// <summary>Whether a cache's greeting (see <see cref="Greetings"/>) lists a node, and when its sender met that
/// node.</summary>
internal enum GreetedNode
{
    /// <summary>The greeting does not list the node.</summary>
    None,

    /// <summary>The node was a member when the greeter started, or soon after.</summary>
    AtStart,

    /// <summary>The node has joined the greeter's view later.</summary>
    Later,
}

/// <summary>Encodes and decodes greetings: messages in which a HybridCache or FusionCache lists the members that it has
/// just met, so that they can detect a merge of clusters.</summary>
/// <remarks>The IDs of <see cref="GreetedNode.AtStart"/> have all bits inverted, because a cache of version 0.1.1443
/// would clear itself if it found its ID.</remarks>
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
