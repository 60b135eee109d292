using System.Text;
using NodeGroups.Protocol;

namespace NodeGroups.Values;

/// <summary>Serializes the parts that messages about shared values have in common: <see cref="EntryKey"/>,
/// <see cref="ValueEntry"/> and <see cref="ValueLineage"/>.</summary>
internal static class EntryWire
{
    /// <summary>The maximum size of a message without its list.</summary>
    public const int MessageBytes = 1152;

    /// <summary>The maximum size of the lengths and numbers in a key, summary or entry.</summary>
    private const int NumberBytes = 40;

    /// <summary>Returns an upper bound for the size of a key or its summary.</summary>
    public static int SizeOf(EntryKey key) => key.Map.Length + Encoding.UTF8.GetByteCount(key.Key) + NumberBytes;

    /// <summary>Returns an upper bound for the size of an entry.</summary>
    public static int SizeOf(ValueEntry entry) =>
        entry.Key.Map.Length + entry.Size + entry.UnknownFields.Length + NumberBytes;

    public static int SizeOf(ValueLineage? lineage) => sizeof(ulong) * (lineage?.Words.Length ?? 0);

    /// <summary>Returns the first items, as many as fit and at least one.</summary>
    public static List<T> TakeFitting<T>(IEnumerable<T> items, Func<T, int> sizeOf, int capacity, out bool hasMore)
    {
        List<T> taken = [];
        foreach (T item in items)
        {
            capacity -= sizeOf(item);
            if (capacity < 0 && taken.Count > 0)
            {
                hasMore = true;
                return taken;
            }

            taken.Add(item);
        }

        hasMore = false;
        return taken;
    }

    public static void Write(ref WireWriter writer, in EntryKey key)
    {
        writer.WriteAscii(key.Map);
        writer.WriteText(key.Key, ValueLimits.KeyBytes);
    }

    public static void Write(ref WireWriter writer, IReadOnlyList<ValueEntry> entries)
    {
        writer.WriteVarint((ulong)entries.Count);
        foreach (ValueEntry entry in entries)
        {
            Write(ref writer, entry.Key);
            writer.WriteWord(entry.Stamp);
            writer.WriteId(entry.Writer);
            writer.WriteBoolean(entry.IsTombstone);
            writer.WriteBytes(entry.Value);
            writer.WriteBytes(entry.UnknownFields);
        }
    }

    /// <summary>Writes a lineage as a message's last field, or nothing for null.</summary>
    public static void WriteLineage(ref WireWriter writer, ValueLineage? lineage)
    {
        if (lineage is not null)
        {
            writer.WriteWords(lineage.Words);
        }
    }

    public static ValueLineage? ReadLineage(ref WireReader reader) =>
        reader.TryReadWords(2 * ValueLineage.EraLimit, out ulong[] words) ? ValueLineage.FromWords(words) : null;

    public static bool TryRead(ref WireReader reader, out EntryKey key)
    {
        key = default;
        if (!reader.TryReadName(optional: false, out GroupName map)
            || !reader.TryReadText(ValueLimits.KeyBytes, out string text))
        {
            return false;
        }

        key = new EntryKey(map.Value, text);
        return true;
    }

    /// <summary>Reads entries, which may still break the rules of <see cref="ValueEntry.IsValid"/>.</summary>
    public static bool TryRead(ref WireReader reader, out ValueEntry[] entries) =>
        reader.TryReadList(int.MaxValue, elementBytes: 30, TryReadEntry, out entries);

    private static bool TryReadEntry(ref WireReader reader, out ValueEntry entry)
    {
        entry = null!;
        if (!TryRead(ref reader, out EntryKey key) || !reader.TryReadWord(out ulong stamp)
            || !reader.TryReadId(out NodeId writer) || !reader.TryReadBoolean(out bool isTombstone)
            || !reader.TryReadSlice(out ReadOnlyMemory<byte> value)
            || !reader.TryReadSlice(out ReadOnlyMemory<byte> unknownFields))
        {
            return false;
        }

        entry = new ValueEntry(key, stamp, writer, isTombstone ? null : value.ToArray(), unknownFields.ToArray());
        return true;
    }
}
