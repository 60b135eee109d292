using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>The serialized form of a group's options: the gossip strategy, its parameters and the fan-out.</summary>
internal sealed record GroupOptionsData(string Strategy, string Parameters, string Fanout)
{
    /// <summary>Converts options; returns null if they or their strategy contain a function, which cannot be
    /// sent.</summary>
    public static GroupOptionsData? From(GroupOptions options)
    {
        string fanout = options.Fanout.ToString();
        GossipStrategy strategy = options.Strategy;
        bool isOwn = GossipStrategies.FromName(strategy.Name) is null;
        return NodeGroups.Fanout.TryParse(fanout, out _)
            && (isOwn || GossipStrategies.FromText(strategy.Name, strategy.Parameters) is not null)
            ? new GroupOptionsData(strategy.Name, strategy.Parameters, fanout)
            : null;
    }

    /// <summary>Finds the strategy among the node's own and the library's. Options that are not sent are the
    /// node's defaults.</summary>
    /// <exception cref="CallRefusedException">This node does not know the strategy or its parameters.</exception>
    public GroupOptions ToOptions(NodeOptions node)
    {
        if (!NodeGroups.Fanout.TryParse(Fanout, out Fanout? fanout))
        {
            throw new CallRefusedException(
                CallResult.Refused,
                $"'{Fanout}' is not a valid fan-out. Use a count (such as 3), a formula (log or log+2), or a "
                + "reliability (such as 0.999).");
        }

        GossipStrategy? strategy = node.Strategies.FirstOrDefault(own => own.Name == Strategy)
            ?? GossipStrategies.FromText(Strategy, Parameters);
        return strategy is not null && strategy.Parameters == Parameters
            ? node.GroupDefaults with { Strategy = strategy, Fanout = fanout }
            : throw new CallRefusedException(CallResult.Refused, DescribeUnknown(node));
    }

    private string DescribeUnknown(NodeOptions node)
    {
        string[] known = [.. GossipStrategies.Names.Concat(node.Strategies.Select(own => own.Name)).Distinct()];
        return known.Contains(Strategy)
            ? $"The gossip strategy '{Strategy}' is not available with the parameters '{Parameters}'. "
                + DescribeParameters()
            : $"The gossip strategy '{Strategy}' is not registered. Available strategies: "
                + $"{string.Join(", ", known)}. Add a custom strategy to "
                + $"{nameof(NodeOptions)}.{nameof(NodeOptions.Strategies)} on every node.";
    }

    private string DescribeParameters()
    {
        try
        {
            return $"They are parsed as '{GossipStrategies.Parse($"{Strategy}({Parameters})").Parameters}'.";
        }
        catch (FormatException exception)
        {
            return exception.Message;
        }
    }
}
