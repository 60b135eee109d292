using System.Buffers;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using NodeGroups.Protocol;
using NodeGroups.Values;

namespace NodeGroups.Storage;

/// <summary>Writes the lines of a data folder's files. Each has the CRC-32C of the JSON as eight hex digits, a space,
/// the JSON in UTF-8 and a line feed. This layout never changes.</summary>
/// <remarks>It escapes only what JSON demands, so people can search the files, and a line's size is known without
/// writing it.</remarks>
internal static class LineWriter
{
    /// <summary>The bytes before the JSON.</summary>
    public const int PrefixBytes = 9;

    /// <summary>The size of a tombstone's line without its group, map and key.</summary>
    private const int TombstoneBytes = 111;

    /// <summary>The size of <c>,"value":""</c>.</summary>
    private const int ValueFieldBytes = 11;

    private static readonly SearchValues<byte> s_escaped =
        SearchValues.Create([.. Enumerable.Range(0, ' ').Select(static code => (byte)code), (byte)'"', (byte)'\\']);

    /// <summary>Returns the size of an entry's line.</summary>
    public static int SizeOf(GroupName group, ValueEntry entry) =>
        TombstoneBytes + group.Value.Length + entry.Key.Map.Length + SizeOfText(Encoding.UTF8.GetBytes(entry.Key.Key))
        + (entry.IsTombstone ? 0 : ValueFieldBytes + SizeOfText(entry.Value))
        + Math.Max(0, entry.UnknownFields.Length - 1);

    /// <summary>Adds a line at the end of a buffer.</summary>
    public static void Write(MemoryStream output, StoredLine line)
    {
        int start = (int)output.Length;
        output.Write("00000000 "u8);
        switch (line)
        {
            case EntryLine(GroupName group, ValueEntry entry):
                WriteEntry(output, group, entry);
                break;
            case ForgottenLine(GroupName group, ulong stamp, _):
                WriteRaw(output, $$"""{"group":"{{group.Value}}","forgotten":"{{stamp:x16}}"}""");
                break;
            case LineageLine(GroupName group, ulong revision, ValueLineage lineage):
                string words = string.Join(' ', lineage.Words.Select(static word => $"{word:x16}"));
                WriteRaw(output, $$"""{"group":"{{group}}","lineage":"{{words}}","revision":"{{revision:x16}}"}""");
                break;
            case HeaderLine header:
                WriteRaw(output, header.Json);
                break;
            case UnknownLine unknown:
                WriteRaw(output, unknown.Json);
                break;
            default:
                throw new UnreachableException();
        }

        WriteChecksum(output.GetBuffer().AsSpan(start..(int)output.Length));
        output.WriteByte((byte)'\n');
    }

    /// <summary>Sets the checksum of a line, which comes without its line feed.</summary>
    public static void WriteChecksum(Span<byte> line) =>
        Checksum.Compute(line[PrefixBytes..]).TryFormat(line, out _, "x8", CultureInfo.InvariantCulture);

    private static void WriteEntry(MemoryStream output, GroupName group, ValueEntry entry)
    {
        // Group and map names need no escaping.
        WriteRaw(output, $"{{\"group\":\"{group.Value}\",\"map\":\"{entry.Key.Map}\",\"key\":");
        WriteText(output, Encoding.UTF8.GetBytes(entry.Key.Key));
        WriteRaw(output, $",\"stamp\":\"{entry.Stamp:x16}\",\"writer\":\"{entry.Writer}\"");
        if (entry.Value is { } value)
        {
            output.Write(",\"value\":"u8);
            WriteText(output, value);
        }

        if (entry.UnknownFields is [_, _, ..] unknown)
        {
            output.WriteByte((byte)',');
            output.Write(unknown.AsSpan(1..^1));
        }

        output.WriteByte((byte)'}');
    }

    private static void WriteRaw(MemoryStream output, string json) => output.Write(Encoding.UTF8.GetBytes(json));

    private static void WriteText(MemoryStream output, ReadOnlySpan<byte> text)
    {
        output.WriteByte((byte)'"');
        for (int next; (next = text.IndexOfAny(s_escaped)) >= 0; text = text[(next + 1)..])
        {
            output.Write(text[..next]);
            if (text[next] < ' ')
            {
                WriteRaw(output, $"\\u{text[next]:x4}");
            }
            else
            {
                output.Write([(byte)'\\', text[next]]);
            }
        }

        output.Write(text);
        output.WriteByte((byte)'"');
    }

    private static int SizeOfText(ReadOnlySpan<byte> text)
    {
        int size = text.Length;
        for (int next; (next = text.IndexOfAny(s_escaped)) >= 0; text = text[(next + 1)..])
        {
            size += text[next] < ' ' ? 5 : 1;
        }

        return size;
    }
}
