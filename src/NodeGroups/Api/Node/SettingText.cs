using System.Globalization;
using System.Numerics;
using Microsoft.Extensions.Configuration;
using NodeGroups.Transport;

namespace NodeGroups;

/// <summary>Parses setting values, such as numbers, times and addresses. Applications and stand-alone hosts both use
/// it, for configuration, environment variables and arguments alike.</summary>
internal static class SettingText
{
    /// <summary>Reads a setting. An empty value is ignored, so an empty environment variable can unset a value from a
    /// file.</summary>
    /// <param name="section">The setting.</param>
    /// <param name="set">Receives the text.</param>
    /// <param name="problems">Receives a sentence if the text cannot be read.</param>
    public static void Read(IConfigurationSection section, Action<string> set, List<string> problems)
    {
        problems.AddRange(SettingNames.DescribeSection(section));
        if (section.Value?.Trim() is not { Length: > 0 } text)
        {
            return;
        }

        try
        {
            set(text);
        }
        catch (Exception exception) when (exception is FormatException or ArgumentException or OverflowException)
        {
            problems.Add(ClusterKey.IsIn(text)
                ? $"{section.Path} contains a cluster key, which is not a valid value for this setting."
                : $"{section.Path}: {PrintableText.From(exception.Message)}");
        }
    }

    /// <summary>Reads a whole number, including JSON forms such as 5.0 and 5e3. It rejects 5.000, which many people
    /// write for five thousand.</summary>
    /// <exception cref="FormatException">The text is no such number.</exception>
    public static T Read<T>(string text)
        where T : IBinaryInteger<T> =>
        decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal number)
        && !text.EndsWith(".000", StringComparison.Ordinal)
        && T.CreateSaturating(number) is var whole && decimal.CreateSaturating(whole) == number
            ? whole
            : throw new FormatException($"'{text}' is not a whole number, or is out of range for this setting.");

    /// <summary>Reads hours, minutes and seconds, optionally preceded by days.</summary>
    /// <exception cref="FormatException">The text is not a time span with at least three parts. .NET would read 30 as
    /// days, and 00:30 as minutes.</exception>
    public static TimeSpan ReadTime(string text)
    {
        string[] parts = text.Split(':');

        // .NET would read 24:00:00 as 24 days.
        int hours = 0;
        bool startsWithHours = parts.Length == 3
            && int.TryParse(parts[0], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out hours)
            && hours >= 24;
        string rest = startsWithHours ? $"0:{parts[1]}:{parts[2]}" : text;
        return parts.Length >= 3 && TimeSpan.TryParse(rest, CultureInfo.InvariantCulture, out TimeSpan time)
            ? time + TimeSpan.FromHours(startsWithHours ? hours : 0)
            : throw new FormatException(
                $"'{text}' is not a valid time span. Use hh:mm:ss, for example 00:00:30 for 30 seconds.");
    }

    /// <summary>Resolves a file path against a base folder, unless the file exists only relative to the working
    /// directory.</summary>
    /// <param name="text">The path.</param>
    /// <param name="folder">The content root, or the folder of the file with the setting; null for none.</param>
    public static string ReadPath(string text, string? folder) =>
        folder is not null && Path.Combine(folder, text) is var path && (File.Exists(path) || !File.Exists(text))
            ? path
            : text;

    /// <summary>Resolves the path of a folder that the node writes to. The result does not depend on which folders
    /// exist, so every startup uses the same folder.</summary>
    /// <inheritdoc cref="ReadPath" path="/param"/>
    public static string ReadFolder(string text, string? folder) => folder is null ? text : Path.Combine(folder, text);

    /// <summary>Reads true, false, 1 or 0.</summary>
    /// <exception cref="FormatException">The text is none of them.</exception>
    public static bool ReadFlag(string text) =>
        FindFlag(text) ?? throw new FormatException($"'{text}' is neither true nor false.");

    /// <summary>Reads true, false, 1 or 0; null for any other text.</summary>
    public static bool? FindFlag(string text) => text.Trim() switch
    {
        "1" => true,
        "0" => false,
        var word => bool.TryParse(word, out bool flag) ? flag : null,
    };

    /// <summary>Reads host and port; null for any other text. An IPv4 address that the system would read as octal, such
    /// as 010 for 8, is rejected.</summary>
    public static NodeAddress? FindAddress(string text) =>
        NodeAddress.TryParse(text.Trim(), null, out NodeAddress address) && !IsOctal(address.Host) ? address : null;

    /// <summary>Reads host and port.</summary>
    /// <exception cref="FormatException">The text is no address.</exception>
    public static NodeAddress ReadAddress(string text) =>
        NodeAddress.Parse(text) is var address && !IsOctal(address.Host)
            ? address
            : throw new FormatException($"'{text}' is not a valid address. Write its numbers without leading zeros.");

    /// <summary>Reads the address of a seed node; null for any other text.</summary>
    public static NodeAddress? FindSeed(string text) =>
        FindAddress(text) is { } seed && NodeOptionsValidator.IsSeed(seed) ? seed : null;

    /// <summary>Reads an address with an optional port, which defaults to 0.</summary>
    /// <exception cref="FormatException">The text is not an address, or is only a port.</exception>
    public static NodeAddress ReadAdvertised(string text) =>
        FindAddress(text)
        ?? (text.All(char.IsAsciiDigit) && text != "0" ? null : FindHost(text, port: 0))
        ?? SplitBareIpv6(text)
        ?? throw NoHost(text);

    /// <summary>Reads an IPv6 address with a port, but without brackets; null for any other text.</summary>
    public static NodeAddress? SplitBareIpv6(string text) =>
        text.LastIndexOf(':') is > 0 and int colon && text.IndexOf(':', StringComparison.Ordinal) < colon
            ? FindAddress($"[{text[..colon]}]{text[colon..]}")
            : null;

    /// <summary>Reads a host without a port. An IPv6 address can have brackets.</summary>
    /// <exception cref="FormatException">The text is no host.</exception>
    public static NodeAddress ReadHost(string text, int port) => FindHost(text, port) ?? throw NoHost(text);

    private static NodeAddress? FindHost(string text, int port)
    {
        string host = text.Trim();
        bool isBare = host.Contains(':', StringComparison.Ordinal) && host[0] != '[';
        return FindAddress(isBare ? $"[{host}]:{port}" : $"{host}:{port}");
    }

    private static FormatException NoHost(string text) => new($"'{text}' is not an IP address or a DNS name.");

    /// <summary>Returns whether a number of an IPv4 address has a leading zero that changes its value.</summary>
    private static bool IsOctal(string host) =>
        host.All(static letter => letter is '.' or (>= '0' and <= '9'))
        && host.Split('.').Any(static number => number is ['0', ..] && number.TrimStart('0').Length > 1);
}
