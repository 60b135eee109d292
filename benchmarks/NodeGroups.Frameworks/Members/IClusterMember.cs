namespace NodeGroups.Frameworks;

/// <summary>One process's part of a cluster, in any of the frameworks. All carry plain bytes, without encryption.</summary>
internal interface IClusterMember
{
    /// <summary>Gets the members that it takes for alive, itself included.</summary>
    int Members { get; }

    /// <param name="settings">The settings.</param>
    /// <param name="onMessage">Takes each message that a member has sent to all.</param>
    Task StartAsync(MemberSettings settings, Action<ReadOnlyMemory<byte>> onMessage);

    /// <summary>Sends a message to all other members.</summary>
    ValueTask PublishAsync(byte[] message);

    /// <summary>Returns a function that calls the member of an index, which answers with the argument.</summary>
    Task<Func<byte[], Task>> FindCalleeAsync(int index);
}

/// <summary>The settings of a member.</summary>
/// <param name="Index">Its index.</param>
/// <param name="Ports">The ports of all members on loopback. The first two are the seed nodes.</param>
/// <param name="Redis">The address of the Redis server in which Orleans keeps its table of members.</param>
/// <param name="HasShortTimers">Whether it notices failures as soon as its framework's settings reasonably allow.</param>
internal sealed record MemberSettings(int Index, int[] Ports, string Redis, bool HasShortTimers);
