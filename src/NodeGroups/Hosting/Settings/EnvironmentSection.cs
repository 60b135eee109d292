using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Primitives;

namespace NodeGroups.Processes;

/// <summary>
/// A read-only configuration section over values from environment variables, whose names have been converted to
/// configuration paths.
/// </summary>
internal sealed class EnvironmentSection(string path, Dictionary<string, string?> settings) : IConfigurationSection
{
    public string Path => path;

    public string Key => Path[(Path.LastIndexOf(':') + 1)..];

    public string? Value
    {
        get => settings.GetValueOrDefault(Path);
        set => throw new NotSupportedException();
    }

    public string? this[string key]
    {
        get => GetSection(key).Value;
        set => throw new NotSupportedException();
    }

    public IConfigurationSection GetSection(string key) => new EnvironmentSection($"{Path}:{key}", settings);

    public IEnumerable<IConfigurationSection> GetChildren() =>
        settings.Keys.Where(key => key.StartsWith($"{Path}:", StringComparison.OrdinalIgnoreCase))
            .Select(key => key[(Path.Length + 1)..].Split(':')[0])
            .Distinct(StringComparer.OrdinalIgnoreCase)
            .Order(StringComparer.OrdinalIgnoreCase)
            .Select(GetSection);

    public IChangeToken GetReloadToken() => new CancellationChangeToken(CancellationToken.None);
}
