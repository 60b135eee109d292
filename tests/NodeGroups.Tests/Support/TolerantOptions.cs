namespace NodeGroups;

/// <summary>Options for tests in real time that do not wait for a silent member's death.</summary>
internal static class TolerantOptions
{
    /// <summary>Returns <see cref="NodeOptions.Local"/> with the longest suspicion. That preset declares a member dead
    /// after about a second of silence, and on a busy machine, compiling a node's code takes longer. A node that
    /// refuses connections is still removed at once.</summary>
    public static NodeOptions Local()
    {
        NodeOptions options = NodeOptions.Local();
        options.Membership = options.Membership with { SuspicionMultiplier = 64 };
        return options;
    }
}
