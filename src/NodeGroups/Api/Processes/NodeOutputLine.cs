namespace NodeGroups;

/// <summary>A line that a child printed.</summary>
/// <param name="Node">The child's name.</param>
/// <param name="Text">The line, without its line break. Lines longer than 4,096 bytes arrive in parts. Control
/// characters are replaced.</param>
/// <param name="IsError">Whether the child wrote it to standard error.</param>
public readonly record struct NodeOutputLine(string Node, string Text, bool IsError)
{
    /// <summary>Returns the line, prefixed with the child's name.</summary>
    /// <returns>For example <c>[alpha-1] warming up</c>.</returns>
    public override string ToString() => $"[{Node}] {Text}";
}
