using System.ComponentModel;
using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>A gossip strategy with its parameters. This type is immutable, so nodes and groups can share an
/// instance.</summary>
/// <remarks>Use <see cref="GossipStrategies"/> to create a strategy. Nodes exchange only the strategy's name and
/// parameters, never code.</remarks>
[TypeConverter(typeof(GossipStrategyConverter))]
public sealed class GossipStrategy
{
    private readonly Func<IGossipStrategy> _create;

    internal GossipStrategy(string name, string parameters, Func<IGossipStrategy> create)
    {
        NameRules.ThrowIfInvalid(name);
        ArgumentNullException.ThrowIfNull(parameters);
        ArgumentNullException.ThrowIfNull(create);
        Name = name;
        Parameters = parameters;
        _create = create;
    }

    /// <summary>Gets the name, for example <c>push</c>.</summary>
    public string Name { get; }

    /// <summary>Gets the parameters that differ from the defaults, for example <c>fanout=3</c>.</summary>
    public string Parameters { get; }

    /// <summary>Gets the fan-out of the strategy <c>auto</c>; null if none was set, and for other strategies.</summary>
    internal Fanout? AutoFanout { get; init; }

    /// <summary>Creates an instance for one group on one node.</summary>
    /// <returns>A new instance.</returns>
    /// <exception cref="InvalidOperationException">The callback of a custom strategy returned null.</exception>
    public IGossipStrategy Create() =>
        _create()
        ?? throw new InvalidOperationException($"The callback that creates the strategy '{Name}' returned null.");

    /// <summary>Returns the name and the parameters.</summary>
    /// <returns>For example <c>push(fanout=3)</c>.</returns>
    public override string ToString() => Parameters.Length == 0 ? Name : $"{Name}({Parameters})";
}
