using NodeGroups;

namespace Cluster;

/// <summary>
/// Parses the strategies of the command line, such as <c>push(fanout=3)</c>. Child processes use the same texts.
/// </summary>
internal static class Strategies
{
    public const string Auto = "auto";

    public const string Broadcast = "broadcast";

    private const string FanoutParameter = "fanout=";

    /// <summary>Returns whether the strategy of a name has no fan-out to set.</summary>
    public static bool HasNoFanout(string name) => name is Broadcast or "plumtree";

    /// <summary>Returns the fan-out in a strategy's text; null if it names none.</summary>
    public static string? FindFanout(string strategy)
    {
        string? parameter = strategy.Split('(', ',', ')')
            .LastOrDefault(part => part.StartsWith(FanoutParameter, StringComparison.Ordinal));
        return parameter?[FanoutParameter.Length..];
    }

    /// <summary>
    /// Creates the group's options. A given fan-out is also set on the strategy, because trees and <c>Auto</c> ignore
    /// the group's fan-out.
    /// </summary>
    public static GroupOptions CreateOptions(string strategy, string? fanout)
    {
        GossipStrategy parsed = GossipStrategies.Parse(strategy);
        if (fanout is null)
        {
            return new GroupOptions { Strategy = parsed };
        }

        Fanout own = Fanout.Parse(fanout);
        return new GroupOptions
        {
            Strategy = GossipStrategies.Parse($"{parsed.Name}({parsed.Parameters},{FanoutParameter}{own})"),
            Fanout = own,
        };
    }
}
