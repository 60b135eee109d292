using NodeGroups.Runtime;
using NodeGroups.Storage;
using NodeGroups.Values;

namespace NodeGroups.Fuzzing;

/// <summary>The messages about shared values, and the files of a data folder.</summary>
internal static class ValueDecoders
{
    private static readonly NodeId s_id = new(3, 4);
    private static readonly EntryKey s_key = new("limits", "größe \"5\"\n");

    private static readonly ValueEntry[] s_entries =
    [
        new(s_key, 7, s_id, [.. """{"max":100}"""u8]),
        new(new EntryKey("m", "k"), ulong.MaxValue, s_id, value: null),
        new(new EntryKey("m", "l"), 9, s_id, [.. "3"u8], [.. """{ "format":[1,{}] ,"\u00e4":null}"""u8]),
    ];

    private static readonly StoredLine[] s_lines =
    [
        HeaderLine.Of("default"),
        .. s_entries.Select(static entry => new EntryLine("orders", entry)),
        new ForgottenLine("orders", 5),
        new LineageLine("orders", 2, ValueLineage.FromWords([7, 9])),
        new UnknownLine("""{"later":true}"""),
    ];

    public static IReadOnlyList<Decoder> All { get; } =
    [
        Of(
            "values-merge",
            ValueMethods.Merge.RequestFormat,
            [new MergeRequest("orders", s_entries)],
            static request => request.Entries.Count(static entry => entry.IsValid)),
        Of("values-merged", ValueMethods.Merge.ReplyFormat, [new MergeReply(true, false, true)]),
        Of(
            "values-compare",
            ValueMethods.Compare.RequestFormat,
            [
                new CompareRequest("orders", ComparisonPurpose.FirstCopy, 5, [], null),
                new CompareRequest("all", ComparisonPurpose.Founding, 5, [], null, 1, ValueLineage.FromWords([7, 9])),
                new CompareRequest("orders", ComparisonPurpose.Repair, 5, new ulong[EntryKey.Buckets], s_key),
            ]),
        Of(
            "values-compared",
            ValueMethods.Compare.ReplyFormat,
            [new CompareReply(ComparisonAnswer.Compared, 9, 5, 3, [.. s_entries.Select(EntrySummary.Of)], true)]),
        Of("values-get", ValueMethods.Get.RequestFormat, [new GetRequest("orders", [s_key, new("m", "k")])]),
        Of(
            "values-got",
            ValueMethods.Get.ReplyFormat,
            [new GetReply(s_entries, 4)],
            static reply => reply.Entries.Count(static entry => entry.IsValid)),
        new("values-file", [Write(s_lines), .. s_lines[1..].Select(line => Write([s_lines[0], line]))], ReadFile)
        {
            Seal = SealLines,

            // A short line with a right checksum can cause an exception of the JSON reader.
            Factor = static _ => 256,
        },
    ];

    /// <summary>Creates a decoder with the bound of lists of keys: a key of 4 bytes becomes two strings and a
    /// hash.</summary>
    private static Decoder Of<T>(string name, ValueFormat<T> format, T[] samples, Func<T, object?>? use = null) =>
        PayloadDecoders.Of(name, format, samples, use) with { Factor = static _ => 32 };

    private static byte[] Write(StoredLine[] lines)
    {
        using MemoryStream output = new();
        Array.ForEach(lines, line => LineWriter.Write(output, line));
        return output.ToArray();
    }

    private static bool ReadFile(byte[] bytes)
    {
        using InputFile file = new(bytes);
        return FileScan.Run(file, CheckRewriting) is { DamagedLines: 0, TornBytes: 0 };
    }

    /// <summary>Requires that a switch would keep an entry as it was read.</summary>
    private static void CheckRewriting(StoredLine line)
    {
        if (line is EntryLine(GroupName group, ValueEntry entry))
        {
            byte[] written = Write([line]);
            if (written.Length != LineWriter.SizeOf(group, entry)
                || (LineParser.Parse(written.AsSpan(..^1)) as EntryLine)?.Entry.Hash != entry.Hash)
            {
                throw new InvalidOperationException("An entry changes when it is written again.");
            }
        }
    }

    private static void SealLines(byte[] bytes)
    {
        foreach (Range line in ((ReadOnlySpan<byte>)bytes).Split((byte)'\n'))
        {
            if (bytes.AsSpan(line).Length > LineWriter.PrefixBytes)
            {
                LineWriter.WriteChecksum(bytes.AsSpan(line));
            }
        }
    }

    private sealed class InputFile(byte[] bytes) : IDiskFile
    {
        public long Length => bytes.Length;

        public long? FindLengthAtPath() => Length;

        public int Read(Span<byte> buffer, long offset)
        {
            int count = Math.Min(buffer.Length, bytes.Length - (int)offset);
            bytes.AsSpan((int)offset, count).CopyTo(buffer);
            return count;
        }

        public ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, long offset) => throw new NotSupportedException();

        public ValueTask TruncateAsync(long length) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
