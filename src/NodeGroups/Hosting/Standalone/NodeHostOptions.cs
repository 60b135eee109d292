namespace NodeGroups;

/// <summary>Options of a program that runs <see cref="NodeHost"/>.</summary>
public sealed class NodeHostOptions
{
    /// <summary>Gets or sets a function that runs after the node has joined the cluster.</summary>
    /// <value>Null by default: none.</value>
    public Func<INode, CancellationToken, ValueTask>? OnStart { get; set; }

    /// <summary>Gets functions by name, of which the parent or <c>--start</c> chooses one. It runs after
    /// <c>OnStart</c>.</summary>
    /// <value>None by default.</value>
    public IDictionary<string, NodeStartAction> StartActions { get; init; } =
        new Dictionary<string, NodeStartAction>(StringComparer.Ordinal);

    /// <summary>Gets or sets a function that changes the options which the command line or the parent has set, for example to
    /// add a logger or services.</summary>
    /// <value>Null by default: none.</value>
    public Action<NodeOptions>? Configure { get; set; }

    /// <summary>Gets or sets a writer for the help and for the line that reports a running node, in place of standard
    /// output.</summary>
    /// <value>Null by default: standard output.</value>
    public TextWriter? Output { get; set; }

    /// <summary>Gets or sets a writer for error messages, in place of standard error.</summary>
    /// <value>Null by default: standard error.</value>
    public TextWriter? Error { get; set; }

    /// <summary>Gets or sets a function that changes how the node is started, for tests.</summary>
    internal Func<StartPlan, StartPlan>? ChangeStart { get; set; }
}
