using System.Runtime.CompilerServices;
using System.Text.Json;

namespace NodeGroups.Storage;

/// <summary>The JSON fields that this version recognizes in a line of a data folder. The fields of an entry come
/// first.</summary>
internal enum LineField
{
    Group,
    Map,
    Key,
    Stamp,
    Writer,
    Value,
    Forgotten,
    Format,
    Version,
    Cluster,
    Lineage,
    Revision,
    Unknown,
}

/// <summary>Locates the JSON fields in a line of a data folder, in any order.</summary>
internal ref struct LineFields
{
    private static readonly byte[][] s_names =
    [
        [.. "group"u8], [.. "map"u8], [.. "key"u8], [.. "stamp"u8], [.. "writer"u8], [.. "value"u8],
        [.. "forgotten"u8], [.. "format"u8], [.. "version"u8], [.. "cluster"u8], [.. "lineage"u8], [.. "revision"u8],
    ];

    private readonly ReadOnlySpan<byte> _json;
    private readonly List<byte>? _extraFields;
    private FieldRanges _values;

    /// <param name="json">An object, from its first brace to its last.</param>
    /// <exception cref="JsonException">It is not JSON.</exception>
    public LineFields(ReadOnlySpan<byte> json)
    {
        _json = json;
        Utf8JsonReader reader = new(json);
        reader.Read();
        for (int start = 1; reader.Read() && reader.TokenType == JsonTokenType.PropertyName; Count++)
        {
            LineField field = Identify(ref reader);
            reader.Read();
            int valueStart = (int)reader.TokenStartIndex;
            reader.Skip();
            int valueEnd = (int)reader.BytesConsumed;
            int end = valueEnd + json[valueEnd..].IndexOfAny(",}"u8);
            if (end < valueEnd)
            {
                throw new JsonException();
            }

            if (field > LineField.Value)
            {
                // White space is preserved, because members compare entries by a hash of these bytes.
                (_extraFields ??= []).Add(_extraFields.Count == 0 ? (byte)'{' : (byte)',');
                _extraFields.AddRange(json[start..end]);
            }
            else
            {
                IsAmbiguous |= Has(field);
            }

            _values[(int)field] = valueStart..valueEnd;
            start = end + 1;
        }

        // It throws if anything follows the object.
        reader.Read();
    }

    public int Count { get; }

    /// <summary>Gets whether a field of an entry is there twice.</summary>
    public bool IsAmbiguous { get; }

    /// <summary>Gets all fields other than the standard fields of an entry, as a JSON object; null for none.</summary>
    public readonly byte[]? ExtraFields => _extraFields is null ? null : [.. _extraFields, (byte)'}'];

    public readonly bool Has(LineField field) => !Raw(field).IsEmpty;

    /// <summary>Returns a field's JSON; empty if there is none.</summary>
    public readonly ReadOnlySpan<byte> Raw(LineField field) => _json[_values[(int)field]];

    /// <summary>Returns a field's string value; null if the field is missing or not a string.</summary>
    /// <exception cref="InvalidOperationException">It has half of a surrogate pair.</exception>
    public readonly string? ReadText(LineField field)
    {
        Utf8JsonReader reader = new(Raw(field));
        return Raw(field) is [(byte)'"', ..] && reader.Read() ? reader.GetString() : null;
    }

    /// <inheritdoc cref="ReadText"/>
    public readonly byte[]? ReadUtf8(LineField field)
    {
        Utf8JsonReader reader = new(Raw(field));
        if (Raw(field) is not [(byte)'"', ..] || !reader.Read())
        {
            return null;
        }

        byte[] text = new byte[reader.ValueSpan.Length];
        Array.Resize(ref text, reader.CopyString(text));
        return text;
    }

    private static LineField Identify(ref Utf8JsonReader reader)
    {
        // Known names are ASCII, and comparing an unpaired surrogate would throw.
        if (reader.ValueIsEscaped && reader.ValueSpan.Count("\\u"u8) > reader.ValueSpan.Count("\\u00"u8))
        {
            return LineField.Unknown;
        }

        LineField field = 0;
        while (field < LineField.Unknown && !reader.ValueTextEquals(s_names[(int)field]))
        {
            field++;
        }

        return field;
    }

    [InlineArray((int)LineField.Unknown + 1)]
    private struct FieldRanges
    {
        private Range _first;
    }
}
