using System.Collections;

namespace NodeGroups.Runtime;

/// <summary>The state of a log entry, with the node's name added to its text and its fields. Immutable.</summary>
internal sealed class NodeLogEntry(string node, string text, IReadOnlyList<KeyValuePair<string, object?>>? fields)
    : IReadOnlyList<KeyValuePair<string, object?>>
{
    /// <summary>The name of the field in which loggers find the message template.</summary>
    private const string TemplateField = "{OriginalFormat}";

    public int Count => 1 + (fields?.Count ?? 0);

    public KeyValuePair<string, object?> this[int index]
    {
        get
        {
            if (index == 0)
            {
                return new("Node", node);
            }

            KeyValuePair<string, object?> field = fields![index - 1];
            return field.Key == TemplateField ? new(TemplateField, $"{{Node}}: {field.Value}") : field;
        }
    }

    public IEnumerator<KeyValuePair<string, object?>> GetEnumerator() =>
        Enumerable.Range(0, Count).Select(index => this[index]).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    public override string ToString() => $"{node}: {text}";
}
