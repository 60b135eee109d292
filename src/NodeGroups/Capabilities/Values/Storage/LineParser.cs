using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using NodeGroups.Protocol;
using NodeGroups.Values;

namespace NodeGroups.Storage;

/// <summary>Parses a line of a data folder, as written by any version of <see cref="LineWriter"/>.</summary>
internal static class LineParser
{
    private const int StampDigits = 16;

    /// <param name="line">The line without its line ending.</param>
    /// <returns>The parsed line; null if it is damaged.</returns>
    public static StoredLine? Parse(ReadOnlySpan<byte> line)
    {
        if (line is not [_, _, _, _, _, _, _, _, (byte)' ', (byte)'{', .., (byte)'}']
            || !uint.TryParse(line[..8], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out uint sum))
        {
            return null;
        }

        ReadOnlySpan<byte> json = line[LineWriter.PrefixBytes..];
        try
        {
            return Checksum.Compute(json) == sum && Utf8.IsValid(json) ? ParseJson(json) : null;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    private static StoredLine? ParseJson(ReadOnlySpan<byte> json)
    {
        LineFields fields = new(json);

        // Check for an entry first, because later versions may add fields with any other name to entries.
        return fields.Has(LineField.Key) ? ParseEntry(fields)
            : fields.Has(LineField.Format) ? new HeaderLine(ReadCluster(fields), Encoding.UTF8.GetString(json))
            : fields.Has(LineField.Forgotten) ? ParseForgotten(fields, json)
            : (StoredLine?)ParseLineage(fields) ?? new UnknownLine(Encoding.UTF8.GetString(json));
    }

    private static EntryLine? ParseEntry(in LineFields fields)
    {
        byte[]? value = fields.ReadUtf8(LineField.Value);
        if (fields.IsAmbiguous || (value is null && fields.Has(LineField.Value))
            || ReadGroup(fields) is not { } group || ReadStamp(fields, LineField.Stamp) is not { } stamp
            || fields.ReadText(LineField.Map) is not { } map || fields.ReadText(LineField.Key) is not { } key
            || !NodeId.TryParse(fields.ReadText(LineField.Writer), provider: null, out NodeId writer))
        {
            return null;
        }

        ValueEntry entry = new(new EntryKey(map, key), stamp, writer, value, fields.ExtraFields);
        return entry.IsValid && !entry.Key.IsTags ? new EntryLine(group, entry) : null;
    }

    private static ForgottenLine? ParseForgotten(in LineFields fields, ReadOnlySpan<byte> json) =>
        !fields.IsAmbiguous && ReadGroup(fields) is { } group && ReadStamp(fields, LineField.Forgotten) is { } stamp
            ? new ForgottenLine(group, stamp, fields.Count > 2 ? new UnknownLine(Encoding.UTF8.GetString(json)) : null)
            : null;

    private static LineageLine? ParseLineage(in LineFields fields)
    {
        if (fields.Count != 3 || fields.ReadText(LineField.Lineage) is not { } text
            || ReadGroup(fields) is not { } group || ReadStamp(fields, LineField.Revision) is not { } revision)
        {
            return null;
        }

        string[] parts = text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        ulong[] words = [.. parts.Select(ParseWord).OfType<ulong>()];
        return words.Length == parts.Length ? new LineageLine(group, revision, ValueLineage.FromWords(words)) : null;
    }

    private static string? ReadCluster(in LineFields fields) =>
        fields.ReadText(LineField.Format) == HeaderLine.Format
        && int.TryParse(fields.Raw(LineField.Version), CultureInfo.InvariantCulture, out int version)
        && version == HeaderLine.Version
            ? fields.ReadText(LineField.Cluster)
            : null;

    private static GroupName? ReadGroup(in LineFields fields) =>
        fields.ReadText(LineField.Group) is { } name && NameRules.IsValid(name)
            ? new GroupName(name)
            : default(GroupName?);

    private static ulong? ReadStamp(in LineFields fields, LineField field) => ParseWord(fields.ReadText(field));

    private static ulong? ParseWord(string? text) =>
        text is { Length: StampDigits }
        && ulong.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong stamp)
            ? stamp
            : null;
}
