using Microsoft.Extensions.Configuration;

namespace NodeGroups.Transport;

/// <summary>Reads and validates the security section of an application's configuration. Code and environment variables
/// take precedence over it.</summary>
/// <remarks>Error messages never quote a value, which could be a misplaced cluster key.</remarks>
internal sealed class ConfiguredSecurity
{
    /// <summary>The cluster key itself, a secret that all nodes share.</summary>
    private const string Key = "Key";

    /// <summary>The path of a file with cluster keys, one per line. The node presents the first key and accepts all of
    /// them. It notices a changed file within 30 seconds.</summary>
    private const string KeyFile = "KeyFile";

    /// <summary>The path of a PEM file with the node's certificate, followed by its intermediate certificates.</summary>
    private const string CertificateFile = "CertificateFile";

    /// <summary>The path of a PEM file with the certificate's private key, without a password.</summary>
    private const string CertificateKeyFile = "CertificateKeyFile";

    /// <summary>The path of a PEM file with the certificate authorities that the node trusts to issue its peers'
    /// certificates.</summary>
    private const string AuthorityFile = "AuthorityFile";

    private const string PeerNames = "PeerNames";
    private const string AllowInsecure = "AllowInsecurePeers";

    private static readonly string[] s_certificates = [CertificateFile, CertificateKeyFile, AuthorityFile];
    private static readonly string[] s_sources = [Key, KeyFile, .. s_certificates];
    private readonly List<string> _problems = [];
    private readonly string? _folder;

    /// <summary>Gets the names of all settings.</summary>
    public static IReadOnlyList<string> Settings { get; } = [.. s_sources, PeerNames, AllowInsecure];

    /// <summary>Reads a section. Settings that it lacks keep their earlier values.</summary>
    /// <param name="section">The section.</param>
    /// <param name="before">What an earlier section has set; null for none.</param>
    /// <param name="folder">The folder that relative paths start from; null for the working folder.</param>
    public ConfiguredSecurity(IConfigurationSection section, ConfiguredSecurity? before, string? folder = null)
    {
        _folder = folder;
        EmptyPaths =
        [
            .. before?.EmptyPaths ?? [],
            .. s_sources.Select(section.GetSection)
                .Where(static setting => setting.Value is { } text && string.IsNullOrWhiteSpace(text))
                .Select(static setting => setting.Path),
        ];
        _problems.AddRange(before?.Problems ?? []);
        FindMistakes(section);
        Security = ReadSource(section) ?? before?.Security;
        AllowInsecurePeers = ReadFlag(section.GetSection(AllowInsecure)) ?? before is { AllowInsecurePeers: true };
    }

    /// <summary>Gets the key or certificates; null if there are none.</summary>
    public ClusterSecurity? Security { get; }

    /// <summary>Gets whether nodes without a key are accepted, too, wherever this node's key comes from.</summary>
    public bool AllowInsecurePeers { get; }

    /// <summary>Gets a sentence for each mistake.</summary>
    public IReadOnlyList<string> Problems => _problems;

    /// <summary>Gets the paths of key and file settings that are present but empty.</summary>
    public IReadOnlyList<string> EmptyPaths { get; }

    /// <summary>Reports unknown settings, because a misspelt name must not leave a node unencrypted.</summary>
    private void FindMistakes(IConfigurationSection section)
    {
        _problems.AddRange(SettingNames.DescribeValue(section, Settings));
        _problems.AddRange(section.GetChildren()
            .Where(static child => !Settings.Contains(child.Key, StringComparer.OrdinalIgnoreCase))
            .Select(static child => SettingNames.DescribeUnknown(child, Settings)));
    }

    private ClusterSecurity? ReadSource(IConfigurationSection section)
    {
        string[] given = [.. s_sources.Where(name => Read(section.GetSection(name)) is not null)];
        ClusterSecurity? security = null;
        if (given is [Key] or [KeyFile])
        {
            security = ReadKey(section.GetSection(given[0]), isFile: given[0] == KeyFile);
        }
        else if (given.SequenceEqual(s_certificates))
        {
            string[] files =
                [.. s_certificates.Select(name => SettingText.ReadPath(Read(section.GetSection(name))!, _folder))];
            security = ClusterSecurity.FromCertificates(files[0], files[1], files[2]);
        }
        else if (given.Length > 0)
        {
            _problems.Add($"{section.Path} has {string.Join(" and ", given)}. Set either {Key}, or {KeyFile}, or all "
                + $"of {string.Join(", ", s_certificates)}.");
        }

        string[] names = Read(section.GetSection(PeerNames))
            ?.Split([',', ' ', '\t', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries) ?? [];
        if (names.Length > 0 && !given.SequenceEqual(s_certificates))
        {
            _problems.Add($"{section.Path}:{PeerNames} can be used only with {string.Join(", ", s_certificates)}.");
        }

        security?.Place = given is [var only] ? $"{section.Path}:{only}" : section.Path;

        foreach (string name in names)
        {
            security?.PeerNames.Add(name);
        }

        return security;
    }

    private ClusterSecurity? ReadKey(IConfigurationSection setting, bool isFile)
    {
        string text = Read(setting)!;
        try
        {
            return isFile
                ? ClusterSecurity.FromKeyFile(SettingText.ReadPath(text, _folder))
                : ClusterSecurity.FromKey(text);
        }
        catch (ArgumentException exception)
        {
            _problems.Add($"{setting.Path}: {exception.InnerException?.Message ?? exception.Message}");
            return null;
        }
    }

    private bool? ReadFlag(IConfigurationSection setting)
    {
        if (Read(setting) is not { } text)
        {
            return null;
        }

        bool? flag = SettingText.FindFlag(text);
        if (flag is null)
        {
            _problems.Add($"{setting.Path} must be true or false.");
        }

        return flag;
    }

    /// <summary>Returns the text of a setting, also if it is a list; null if it is empty.</summary>
    private static string? Read(IConfigurationSection setting)
    {
        string text = setting.Value ?? string.Join(',', setting.GetChildren().Select(static child => child.Value));
        return string.IsNullOrWhiteSpace(text) ? null : text.Trim();
    }
}
