using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using NodeGroups.Transport;

namespace NodeGroups.Processes;

/// <summary>
/// Reads the JSON configuration of a stand-alone host. Like appsettings.json, it allows comments, trailing commas,
/// quoted numbers and setting names in any case. Unknown and duplicate settings are errors.
/// </summary>
/// <param name="text">The JSON.</param>
/// <param name="folder">The folder of the JSON file, for resolving relative paths; null if the JSON was given on the
/// command line.</param>
/// <param name="source">How errors refer to the JSON: the argument, followed by the file if there is one.</param>
internal sealed class HostConfig(byte[] text, string? folder, string source)
{
    private const char ByteOrderMark = '\ufeff';

    private static readonly JsonDocumentOptions s_json =
        new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    private static readonly string[] s_groupParts = ["name", "strategy", "fanout"];

    /// <summary>Adds the settings of a configuration.</summary>
    /// <param name="argument">JSON, or the name of a file with it.</param>
    /// <param name="settings">Receives the settings.</param>
    /// <exception cref="HostStartException">There is no such file, or it is no configuration.</exception>
    public static void Read(string argument, HostSettings settings)
    {
        (string json, string? folder) = ReadFile(argument);
        string source = folder is null ? "--config" : $"--config {argument}";

        // The parser counts only line feeds as line ends.
        json = json.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n');
        if (ClusterKey.IsIn(json))
        {
            throw Bad($"{source} contains a cluster key, which could appear in logs. Write the key to a separate "
                + "file, and set keyFile to the path of that file.");
        }

        try
        {
            byte[] bytes = Encoding.UTF8.GetBytes(json);
            using JsonDocument document = JsonDocument.Parse(bytes, s_json);
            new HostConfig(bytes, folder, source).Read(document.RootElement, settings);
        }
        catch (JsonException exception)
        {
            throw Bad($"{source} is not valid JSON: {JsonSyntax.Describe(json, exception)}");
        }
        catch (InvalidOperationException)
        {
            throw Bad($"{source} contains a string with an unpaired surrogate character.");
        }
    }

    private static (string Json, string? Folder) ReadFile(string argument)
    {
        string text = argument.TrimStart(ByteOrderMark);
        bool isJson = text.TrimStart() switch
        {
            ['{' or '[', ..] => true,
            ['/', '/' or '*', ..] => text.Contains('{', StringComparison.Ordinal) && !File.Exists(argument),
            _ => false,
        };
        if (!isJson && (string.IsNullOrWhiteSpace(text) || Directory.Exists(text)))
        {
            throw Bad($"--config must be JSON or the path of a JSON file, not '{text}'.");
        }

        try
        {
            return isJson ? (text, null) : (TextFile.Read(argument), Path.GetDirectoryName(Path.GetFullPath(argument)));
        }
        catch (Exception exception)
            when (exception is IOException or InvalidDataException or UnauthorizedAccessException or ArgumentException)
        {
            throw Bad($"The file passed to --config cannot be read: {exception.Message}");
        }
    }

    private static HostStartException Bad(string problem) => new(NodeExitCode.Usage, problem);

    private void Read(JsonElement root, HostSettings settings)
    {
        foreach ((string name, JsonElement value) in ReadObject(root, "--config", HostSettings.Names))
        {
            if (value.ValueKind == JsonValueKind.Null)
            {
                continue;
            }

            if (name is HostSettings.Seeds or HostSettings.Groups)
            {
                ReadList(name, value, settings);
                continue;
            }

            if (name == HostSettings.Tags)
            {
                ReadTags(value, settings);
                continue;
            }

            settings.Add(name, ResolvePath(name, ReadText(value, name)), Locate(value, name));
        }
    }

    /// <summary>
    /// Resolves a relative path against the configuration file's folder, except for a file that exists only in the
    /// working folder. Other settings are unchanged.
    /// </summary>
    private string ResolvePath(string name, string given) => HostSettings.Get(name).Kind switch
    {
        _ when string.IsNullOrWhiteSpace(given) => given,
        HostSettingKind.File => SettingText.ReadPath(given.Trim(), folder),
        HostSettingKind.Folder => SettingText.ReadFolder(given.Trim(), folder),
        _ => given,
    };

    private void ReadTags(JsonElement tags, HostSettings settings)
    {
        if (tags.ValueKind == JsonValueKind.String && string.IsNullOrWhiteSpace(tags.GetString()))
        {
            return;
        }

        if (tags.ValueKind != JsonValueKind.Object)
        {
            throw Bad(tags, HostSettings.Tags, """must be an object, for example {"role":"worker"}.""");
        }

        HashSet<string> seen = [];
        foreach (JsonProperty tag in tags.EnumerateObject())
        {
            string path = $"{HostSettings.Tags}.{tag.Name}";
            string name = seen.Add(tag.Name) ? tag.Name : throw Bad(tag.Value, path, "is given twice.");
            settings.SetTag(name, ReadText(tag.Value, path));
        }
    }

    private void ReadList(string name, JsonElement list, HostSettings settings)
    {
        if (list.ValueKind == JsonValueKind.String
            && (name == HostSettings.Seeds || string.IsNullOrWhiteSpace(list.GetString())))
        {
            settings.Add(name, ReadText(list, name), Locate(list, name));
            return;
        }

        if (list.ValueKind != JsonValueKind.Array)
        {
            throw Bad(list, name, "must be a list.");
        }

        foreach ((int i, JsonElement item) in list.EnumerateArray().Index())
        {
            string path = $"{name}[{i}]";
            if (name == HostSettings.Seeds || item.ValueKind != JsonValueKind.Object)
            {
                settings.Add(name, ReadText(item, path), Locate(item, path));
                continue;
            }

            Dictionary<string, string> parts = ReadObject(item, path, s_groupParts)
                .Select(part => (part.Name, Text: ReadText(part.Value, $"{path}.{part.Name}").Trim()))
                .Where(static part => part.Text.Length > 0)
                .ToDictionary();
            settings.AddGroup(
                parts.GetValueOrDefault("name") ?? throw Bad(item, path, "needs a name."),
                parts.GetValueOrDefault("strategy"),
                parts.GetValueOrDefault("fanout"),
                Locate(item, path));
        }
    }

    /// <summary>Returns the settings of an object, with their names in the declared casing.</summary>
    private IEnumerable<(string Name, JsonElement Value)> ReadObject(
        JsonElement element, string path, IReadOnlyCollection<string> known)
    {
        if (element.ValueKind != JsonValueKind.Object)
        {
            throw Bad(element, path, "must be an object.");
        }

        HashSet<string> seen = [];
        foreach (JsonProperty setting in element.EnumerateObject())
        {
            string name = known.FirstOrDefault(one => one.Equals(setting.Name, StringComparison.OrdinalIgnoreCase))
                ?? throw Bad(
                    setting.Value,
                    setting.Name,
                    $"is not a setting of {path}. Valid settings are: {string.Join(", ", known)}.");
            yield return seen.Add(name) ? (name, setting.Value)
                : throw Bad(setting.Value, setting.Name, $"is given twice in {path}.");
        }
    }

    /// <summary>Reads a string, number or Boolean as text. Null becomes an empty string.</summary>
    private string ReadText(JsonElement value, string path) => value.ValueKind switch
    {
        JsonValueKind.String => value.GetString()!,
        JsonValueKind.Null => string.Empty,
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => value.GetRawText(),
        _ => throw Bad(value, path, "must be a single value, not a list or an object."),
    };

    private HostStartException Bad(JsonElement value, string path, string problem) =>
        Bad($"{Locate(value, path)()} {problem}");

    /// <summary>
    /// Returns a function that describes a value's line and column. It is slow, so only errors call it.
    /// </summary>
    private Func<string> Locate(JsonElement value, string path)
    {
        _ = text.AsSpan().Overlaps(JsonMarshal.GetRawUtf8Value(value), out int offset);
        return () =>
        {
            string before = Encoding.UTF8.GetString(text, 0, offset);
            int line = before.Count(static one => one == '\n') + 1;
            return $"{source}, line {line}, column {before.Length - before.LastIndexOf('\n')}: '{path}'";
        };
    }
}
