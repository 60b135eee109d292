using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Transport;

namespace NodeGroups;

/// <summary>How the library itself starts a node, beside the application's options.</summary>
internal sealed record StartPlan
{
    /// <summary>Gets what the node takes from its process.</summary>
    public Platform Platform { get; init; } = ProcessPlatform.Instance;

    /// <summary>Gets the resolver of host names.</summary>
    public HostResolver Resolver { get; init; } = HostResolver.Default;

    /// <summary>Gets the loggers in place of those of the options; null for none.</summary>
    public ILoggerFactory? Loggers { get; init; }

    /// <summary>Gets an action that receives the node before it joins, when its handlers may already need it.</summary>
    public Action<INode>? Created { get; init; }

    /// <summary>Gets whether a host program decides when the node is ready.</summary>
    public bool IsHosted { get; init; }

    /// <summary>Gets whether the start waits while its port or data folder is in use.</summary>
    public bool AwaitsPredecessor { get; init; }

    /// <summary>Gets whether each node gets running members as its seed nodes, as in a test cluster. No node then has
    /// to wait until it is found.</summary>
    public bool KnowsRunningMembers { get; init; }

    /// <summary>Gets a function for the host's time to stop if its options do not have that, as in a test cluster.</summary>
    public Func<TimeSpan>? FindShutdownTimeout { get; init; }

    /// <summary>Gets the same for the host's <c>StartupTimeout</c>.</summary>
    public Func<TimeSpan>? FindStartupTimeout { get; init; }

    /// <summary>Gets how long a child node awaits its introduction by its parent; see
    /// <see cref="MachineSettings.QuietLimit"/>.</summary>
    public TimeSpan QuietLimit { get; init; }
}
