using System.Diagnostics.CodeAnalysis;

namespace NodeGroups.Values;

/// <summary>Truncates the paths and values of shared settings in replies to tools, because each can be up to 32 KiB
/// long.</summary>
internal static class SettingTruncation
{
    private const int Limit = ValueLimits.KeyBytes;

    public static string Path(string path) => $"'{Truncate(path)}'";

    [return: NotNullIfNotNull(nameof(text))]
    public static string? Truncate(string? text) => text is { Length: > Limit }
        ? $"{text[..(char.IsLowSurrogate(text[Limit]) ? Limit - 1 : Limit)]}…"
        : text;
}
