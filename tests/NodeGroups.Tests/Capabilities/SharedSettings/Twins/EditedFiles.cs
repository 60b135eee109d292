using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Configuration.Json;

namespace NodeGroups.Tests;

/// <summary>Does to files what a shared setting is meant to do: it deletes the replaced lines from all, and writes
/// the new ones into a last file. A file is a list of whole paths here.</summary>
internal sealed class EditedFiles
{
    private readonly List<Dictionary<string, string?>> _files;

    public EditedFiles(IEnumerable<string> files) => _files = [.. files.Append("{}").Select(ReadLines)];

    private Dictionary<string, string?> Last => _files[^1];

    public void Edit(SettingWrite write)
    {
        string section = write.Key.Split(':')[0];
        if (write.Json is null || !TwinShop.SharedSections.Contains(section, StringComparer.OrdinalIgnoreCase))
        {
            return;
        }

        DeleteReplaced(write.Key, JsonNode.Parse(write.Json));
        foreach ((string path, string? text) in ReadLines($$"""{ "{{write.Key}}": {{write.Json}} }"""))
        {
            Last[path] = text;
        }
    }

    /// <summary>Deletes each item of the list of flags whose ID was also written as a name.</summary>
    public void DeleteFlagsReplacedByName()
    {
        foreach (string item in _files.SelectMany(file => file.Keys).Select(FindFlag).OfType<string>().ToArray())
        {
            string? id = _files.FindLast(file => file.ContainsKey($"{item}:id"))?[$"{item}:id"];
            string named = $"feature_management:feature_flags:{id}";
            if (Last.ContainsKey($"{named}:id") && !IsWithin(item, named))
            {
                Delete(line => IsWithin(line, item));
            }
        }
    }

    /// <summary>Edits flags as one must if files merge by id: the last file gets each edited flag whole, and the lists
    /// of the others stay as they were, because an index means another flag there.</summary>
    public void AdaptToMergingById(IEnumerable<string> unedited)
    {
        List<Dictionary<string, string?>> originals = [.. unedited.Select(ReadLines)];
        foreach (string flag in Last.Keys.Select(FindFlag).OfType<string>().ToArray())
        {
            int source = originals.FindLastIndex(file => file.Keys.Any(path => IsWithin(path, flag)));
            string? id = Last.GetValueOrDefault($"{flag}:id");
            if (source >= 0 && (id is null || id == originals[source][$"{flag}:id"]))
            {
                foreach ((string path, string? text) in _files[source].Where(line => IsWithin(line.Key, flag)))
                {
                    Last.TryAdd(path, text);
                }
            }
        }

        foreach ((Dictionary<string, string?> file, Dictionary<string, string?> original) in _files.Zip(originals))
        {
            foreach ((string path, string? text) in original.Where(line => IsWithin(line.Key, "feature_management")))
            {
                file[path] = text;
            }
        }
    }

    public string[] ToJson() => [.. _files.Select(file => JsonSerializer.Serialize(file))];

    private static string? FindFlag(string path) => path.ToUpperInvariant().Split(':') switch
    {
        ["FEATUREMANAGEMENT", string name, ..] => $"FeatureManagement:{name}",
        ["FEATURE_MANAGEMENT", _, string index, ..] => $"feature_management:feature_flags:{index}",
        _ => null,
    };

    private static bool IsWithin(string path, string section) =>
        $"{path}:".StartsWith($"{section}:", StringComparison.OrdinalIgnoreCase);

    private static Dictionary<string, string?> ReadLines(string json) => new JsonFile().Read(json);

    private void DeleteReplaced(string path, JsonNode? value)
    {
        Delete(line => IsWithin(path, line));
        if (value is JsonObject properties)
        {
            properties.ToList().ForEach(property => DeleteReplaced($"{path}:{property.Key}", property.Value));
        }
        else
        {
            Delete(line => IsWithin(line, path));
        }
    }

    private void Delete(Func<string, bool> isMeant)
    {
        foreach (Dictionary<string, string?> file in _files)
        {
            file.Keys.Where(isMeant).ToList().ForEach(path => file.Remove(path));
        }
    }

    /// <summary>Lets the framework flatten a file.</summary>
    private sealed class JsonFile() : JsonStreamConfigurationProvider(new JsonStreamConfigurationSource())
    {
        public Dictionary<string, string?> Read(string json)
        {
            Load(new MemoryStream(Encoding.UTF8.GetBytes(json)));
            return new(Data, StringComparer.OrdinalIgnoreCase);
        }
    }
}
