namespace NodeGroups;

/// <summary>Options of a program that runs <see cref="NodeHost"/>.</summary>
public sealed class NodeHostOptions
{
    /// <summary>Gets or sets a callback that runs after the node has joined the cluster.</summary>
    /// <value>Null by default: none.</value>
    public Func<INode, CancellationToken, ValueTask>? OnStart { get; set; }

    /// <summary>Gets the start actions by name. The parent node or the argument <c>--start</c> selects one action. The
    /// selected action runs after <c>OnStart</c>.</summary>
    /// <value>None by default.</value>
    public IDictionary<string, NodeStartAction> StartActions { get; init; } =
        new Dictionary<string, NodeStartAction>(StringComparer.Ordinal);

    /// <summary>Gets or sets a callback that changes the node's options after the command line or the parent has set
    /// them, for example to add a logger or services.</summary>
    /// <value>Null by default: none.</value>
    public Action<NodeOptions>? Configure { get; set; }

    /// <summary>Gets or sets the writer for the help text and the <c>ready</c> line. If not set, standard output is
    /// used.</summary>
    /// <value>Null by default: standard output.</value>
    public TextWriter? Output { get; set; }

    /// <summary>Gets or sets the writer for error messages. If not set, standard error is used.</summary>
    /// <value>Null by default: standard error.</value>
    public TextWriter? Error { get; set; }

    /// <summary>Gets or sets a function that changes how the node is started, for tests.</summary>
    internal Func<StartPlan, StartPlan>? ChangeStart { get; set; }
}
