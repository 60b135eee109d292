using NodeGroups.Processes;

namespace NodeGroups;

/// <summary>Provides the built-in launchers for child nodes.</summary>
public static class NodeLaunchers
{
    /// <summary>Gets the launcher that starts each child as a process.</summary>
    public static INodeLauncher Process { get; } = new ProcessLauncher();

    /// <summary>Creates a launcher that runs children inside this process, for tests or to run many nodes
    /// cheaply.</summary>
    /// <param name="host">The options that the children's program would have; null for the defaults.</param>
    /// <returns>The launcher.</returns>
    /// <remarks>Children share the parent's transport factory, clock and log. Killing a child aborts its node.
    /// <see cref="NodeProcessOptions.FileName"/>, arguments, environment and working directory have no
    /// effect.</remarks>
    public static INodeLauncher InProcess(NodeHostOptions? host = null) =>
        new InProcessLauncher(host ?? new NodeHostOptions());
}
