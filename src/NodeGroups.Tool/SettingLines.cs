using System.Text.Json;

namespace NodeGroups.Tool;

/// <summary>Prints how a write with the CLI's <c>values</c> command changes an application's shared settings.</summary>
internal static class SettingLines
{
    public static void Write(JsonElement effect, Output output)
    {
        JsonElement paths = effect.GetProperty("paths");
        int omitted = effect.GetProperty("omittedPaths").GetInt32();
        string? member = effect.GetProperty("member").GetString();
        if (paths.GetArrayLength() + omitted > 0)
        {
            output.Line($"Effect on {member}:");
        }

        foreach (JsonElement path in paths.EnumerateArray())
        {
            output.Line($"  {Describe(path)}");
        }

        if (omitted > 0)
        {
            output.Line($"  and {omitted} more");
        }

        foreach (JsonElement warning in effect.GetProperty("warnings").EnumerateArray())
        {
            output.Line($"Warning: {warning}");
        }
    }

    private static string Describe(JsonElement path)
    {
        string change = $"{Quote(path.GetProperty("before"))} -> {Quote(path.GetProperty("after"))}";
        string meaning = path.GetProperty("meaning").GetString() is { } text ? $", which means {text}" : string.Empty;
        string origin = path.GetProperty("isNew").GetBoolean() ? " (no source had this path)" : string.Empty;
        return $"'{path.GetProperty("path")}': {change}{meaning}{origin}";
    }

    /// <summary>Formats a string as JSON, so that leading and trailing spaces are visible.</summary>
    private static string Quote(JsonElement text) =>
        text.ValueKind == JsonValueKind.Null ? "nothing" : Output.ToLine(text.WriteTo);
}
