using System.Text;
using System.Text.Json;

namespace NodeGroups;

/// <summary>Describes syntax errors in JSON that a person has typed.</summary>
internal static class JsonSyntax
{
    private const int ExcerptLength = 20;

    /// <summary>Returns the line and the column of an error, and the text that follows.</summary>
    public static string Describe(string json, JsonException exception)
    {
        byte[] line = Encoding.UTF8.GetBytes(json.Split('\n').ElementAtOrDefault((int)exception.LineNumber!) ?? "");
        int offset = (int)Math.Min(line.Length, exception.BytePositionInLine ?? 0);
        string rest = PrintableText.From(Encoding.UTF8.GetString(line.AsSpan(offset)));
        string near =
            rest.Length == 0 ? "at the end of the line" : $"at '{rest[..Math.Min(rest.Length, ExcerptLength)]}'";
        return $"line {exception.LineNumber + 1}, column {Encoding.UTF8.GetCharCount(line, 0, offset) + 1}, {near}.";
    }
}
