namespace NodeGroups.Protocol;

/// <summary>Converts a string, such as a configuration value, to a <see cref="GossipStrategy"/>.</summary>
internal sealed class GossipStrategyConverter : TextConverter<GossipStrategy>
{
    protected override GossipStrategy Read(string text) => GossipStrategies.Parse(text);
}
