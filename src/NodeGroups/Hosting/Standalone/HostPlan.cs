using Microsoft.Extensions.Logging;
using NodeGroups.Runtime;

namespace NodeGroups.Processes;

/// <summary>Describes the node that a stand-alone host or child starts: its options, groups and start action.</summary>
/// <param name="Options">The node's options.</param>
/// <param name="Groups">The groups that the node enters.</param>
/// <param name="StartAction">The name of the start action; null for none.</param>
/// <param name="StartArgument">The argument of the start action; null for none.</param>
internal sealed record HostPlan(
    NodeOptions Options, IReadOnlyList<GroupStart> Groups, string? StartAction, string? StartArgument)
{
    /// <summary>
    /// How long a child waits for its parent to announce it to the cluster. Many children may start together.
    /// </summary>
    private static readonly TimeSpan s_quietLimit = TimeSpan.FromSeconds(30);

    /// <summary>Gets how the node is started.</summary>
    public StartPlan Start { get; private init; } = new() { IsHosted = true };

    /// <summary>Gets the parent's group defaults; null if they cannot be sent.</summary>
    public GroupOptionsData? GroupDefaults { get; private init; }

    /// <summary>
    /// Gets whether a person wrote the options, as opposed to a parent node. If so, an unknown name is a usage error,
    /// and strategies have no parameters.
    /// </summary>
    public bool IsFromUser { get; init; }

    /// <summary>Gets whether the end of standard input stops the node.</summary>
    public bool WatchesInput { get; init; }

    /// <summary>Gets what receives warnings about variables if the program has no log; null for nothing.</summary>
    public TextWriter? Error { get; init; }

    /// <summary>Gets the log that the node uses if the program sets none.</summary>
    public ILoggerFactory? FallbackLog { get; init; }

    public static HostPlan From(ChildStart start)
    {
        NodeOptions options = new()
        {
            Name = start.Name,
            Listen = start.Listen,
            Advertise = start.Advertise,
            Seeds = [.. start.Seeds],
            ClusterId = start.ClusterId,
            Zone = start.Zone,
            JoinTimeout = start.JoinTimeout,
            RandomSeed = start.RandomSeed,
            Membership = start.Membership,
            Gossip = start.Gossip,
            Transport = start.Transport,
            Security = start.Security,
            VariableWarnings = [], // the parent has warned of them
        };
        options.Processes.AllowRemoteStop = start.AllowRemoteStop;
        return new HostPlan(options, start.Group is null ? [] : [start.Group], start.StartAction, start.StartArgument)
        {
            GroupDefaults = start.GroupDefaults,
            Start = new StartPlan { IsHosted = true, QuietLimit = s_quietLimit },
        };
    }

    /// <summary>Returns the options of a group.</summary>
    /// <exception cref="HostStartException">The strategy or the fan-out is unknown.</exception>
    public GroupOptions Read(GroupStart group) => Read(
        IsFromUser ? group.Options with { Parameters = ParametersOf(group.Options.Strategy) } : group.Options,
        $"The options of the group '{group.Name}' are not valid: ");

    /// <summary>Returns options by the names of their strategy and fan-out.</summary>
    /// <exception cref="HostStartException">The strategy or the fan-out is unknown.</exception>
    public GroupOptions Read(GroupOptionsData data, string place = "")
    {
        try
        {
            return data.ToOptions(Options);
        }
        catch (CallRefusedException exception)
        {
            throw new HostStartException(
                IsFromUser ? NodeExitCode.Usage : NodeExitCode.StartRefused, $"{place}{exception.Message}", exception);
        }
    }

    private string ParametersOf(string strategy) =>
        (Options.Strategies.FirstOrDefault(own => own.Name == strategy) ?? GossipStrategies.FromText(strategy, ""))
            ?.Parameters ?? string.Empty;
}
