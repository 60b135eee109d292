using System.Globalization;
using System.Text.Json;
using NodeGroups.Runtime;

namespace NodeGroups.Values;

/// <summary>An entry of the map, flattened into paths as .NET flattens a JSON file. Immutable.</summary>
internal sealed class SharedSetting
{
    private readonly List<KeyValuePair<string, string?>> _paths = [];

    /// <param name="entry">A value, not a mark.</param>
    /// <param name="sections">The sections whose paths count.</param>
    public SharedSetting(ValueEntry entry, SharedSections sections)
    {
        Entry = entry;
        try
        {
            using JsonDocument document = JsonDocument.Parse(entry.Value);
            Flatten(entry.Key.Key, document.RootElement);
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            // The second is for a text with half of a surrogate pair.
            Fault = ExceptionText.Describe(exception);
            _paths.Clear();
        }

        ForeignPath = _paths.Find(path => !sections.Contains(path.Key)).Key;
        _paths.RemoveAll(path => !sections.Contains(path.Key));
    }

    public ValueEntry Entry { get; }

    /// <summary>Gets the paths within the shared sections, with their texts.</summary>
    public IReadOnlyList<KeyValuePair<string, string?>> Paths => _paths;

    /// <summary>Gets the first path outside the shared sections; null for none.</summary>
    public string? ForeignPath { get; }

    /// <summary>Gets why the value cannot be read; null if it can.</summary>
    public string? Fault { get; }

    private void Flatten(string path, JsonElement value)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object when value.GetPropertyCount() > 0:
                foreach (JsonProperty property in value.EnumerateObject())
                {
                    Flatten($"{path}:{property.Name}", property.Value);
                }

                break;
            case JsonValueKind.Array when value.GetArrayLength() > 0:
                int index = 0;
                foreach (JsonElement item in value.EnumerateArray())
                {
                    Flatten(string.Create(CultureInfo.InvariantCulture, $"{path}:{index++}"), item);
                }

                break;
            case JsonValueKind.Object or JsonValueKind.Null:
                _paths.Add(new(path, null));
                break;
            case JsonValueKind.Array:
                _paths.Add(new(path, ""));
                break;
            default:
                _paths.Add(new(path, value.ToString()));
                break;
        }
    }
}
