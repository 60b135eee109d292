namespace NodeGroups;

/// <summary>Options of a program that runs <see cref="NodeHost"/>.</summary>
public sealed class NodeHostOptions
{
    /// <summary>Gets or sets a function that runs on each node after it has joined the cluster.</summary>
    /// <value>Null by default: none.</value>
    public Func<INode, CancellationToken, ValueTask>? OnStart { get; set; }

    /// <summary>Gets actions by name. A parent chooses one with <see cref="NodeProcessOptions.StartAction"/>, the
    /// command line with <c>--start</c>. It runs after <see cref="OnStart"/>.</summary>
    /// <value>None by default.</value>
    public IDictionary<string, NodeStartAction> StartActions { get; init; } =
        new Dictionary<string, NodeStartAction>(StringComparer.Ordinal);

    /// <summary>Gets or sets a function that changes the options which the command line or the parent has set, for
    /// example to add a logger, handlers or services.</summary>
    /// <value>Null by default: none.</value>
    public Action<NodeOptions>? Configure { get; set; }

    /// <summary>Gets or sets the writer of the line that reports a running node, and of the help.</summary>
    /// <value>Null by default: standard output.</value>
    public TextWriter? Output { get; set; }

    /// <summary>Gets or sets the writer of error messages.</summary>
    /// <value>Null by default: standard error.</value>
    public TextWriter? Error { get; set; }

    /// <summary>Gets or sets a function that changes how the node is started, for tests.</summary>
    internal Func<StartPlan, StartPlan>? ChangeStart { get; set; }
}
