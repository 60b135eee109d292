using System.ComponentModel;

namespace NodeGroups;

/// <summary>Converts a <see cref="NodeId"/> to a JSON string of 32 digits and back. You need not register it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class NodeIdJsonConverter() : TextJsonConverter<NodeId>("A node ID of 32 hexadecimal digits")
{
    /// <inheritdoc/>
    protected override bool TryParse(string? text, out NodeId value) => NodeId.TryParse(text, null, out value);
}
