namespace NodeGroups.Protocol;

/// <summary>Converts a string, such as a configuration value, to a <see cref="NodeAddress"/>.</summary>
internal sealed class NodeAddressConverter : TextConverter<NodeAddress>
{
    protected override NodeAddress Read(string text) => NodeAddress.Parse(text);
}
