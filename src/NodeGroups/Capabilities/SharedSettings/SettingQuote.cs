using System.Diagnostics.CodeAnalysis;

namespace NodeGroups.Values;

/// <summary>Shortens the paths and texts that a reply quotes. Each can be as long as a whole value.</summary>
internal static class SettingQuote
{
    private const int Limit = ValueLimits.KeyBytes;

    public static string Path(string path) => $"'{Cut(path)}'";

    [return: NotNullIfNotNull(nameof(text))]
    public static string? Cut(string? text) => text is { Length: > Limit }
        ? $"{text[..(char.IsLowSurrogate(text[Limit]) ? Limit - 1 : Limit)]}…"
        : text;
}
