using NodeGroups.Values;

namespace NodeGroups.Runtime;

/// <summary>Lists a group's maps or shared values for a tool, in pages that each fit a reply.</summary>
internal static class ValuePages
{
    private const int PageLimit = 256 * 1024;

    /// <summary>The most bytes that JSON needs for a character.</summary>
    private const int EscapedBytes = 6;

    /// <summary>The maximum JSON overhead of an item or a page, excluding strings and values.</summary>
    private const int FieldBytes = 160;

    /// <exception cref="ArgumentException">The map's name is not valid or is reserved, or a key has no
    /// map.</exception>
    public static ValuePage Read(
        NodeContext context, ValueCopy copy, ValueQuery query, Func<ValueEntry, string?>? findRefusal = null)
    {
        // Read this first: if the copy becomes complete meanwhile, the page may still lack entries.
        bool isComplete = copy.IsComplete;
        int capacity = Math.Min(PageLimit, context.Runtime.PayloadLimit)
            - FieldBytes - (EscapedBytes * (context.Name.Length + ValueLimits.KeyBytes));
        if (query.Map is not { } map)
        {
            (ListedMap[] maps, bool hasMoreMaps) = query.Key is null
                ? Take(ListMaps(copy, query.After), static listed => FieldBytes + listed.Map.Length, capacity)
                : throw new ArgumentException("A query for a key must also specify a map.", nameof(query));
            return new ValuePage(context.Name, isComplete, maps, [], hasMoreMaps ? maps[^1].Map : null);
        }

        ValueMap.ThrowIfInvalidName(map);
        IEnumerable<ValueEntry> found =
            query.Key is null ? copy.ReadMap(map).Where(entry => IsAfter(entry.Key.Key, query.After))
            : copy.Find(new EntryKey(map, query.Key)) is { IsTombstone: false } only ? [only]
            : [];
        GroupView view = context.Node.All.View;
        (ListedValue[] values, bool hasMore) = Take(
            found.Select(entry => Describe(entry, view) with { Refusal = findRefusal?.Invoke(entry) }),
            SizeOf,
            capacity);
        return new ValuePage(context.Name, isComplete, [], values, hasMore ? values[^1].Key : null);
    }

    private static IEnumerable<ListedMap> ListMaps(ValueCopy copy, string? after) =>
        copy.Read(static table => table.Entries.ToArray())
            .Where(entry =>
                !entry.IsTombstone && !ReservedNames.Contains(entry.Key.Map) && IsAfter(entry.Key.Map, after))
            .GroupBy(static entry => entry.Key.Map)
            .OrderBy(static map => map.Key, StringComparer.Ordinal)
            .Select(static map => new ListedMap(map.Key, map.Count(), map.Sum(static entry => (long)entry.Size)));

    private static bool IsAfter(string text, string? after) => string.CompareOrdinal(text, after) > 0;

    private static ListedValue Describe(ValueEntry entry, GroupView view) =>
        new(entry.Key.Key, entry.Value!, entry.Time, entry.Writer, view.Find(entry.Writer)?.Name ?? string.Empty);

    private static int SizeOf(ListedValue listed) => FieldBytes + (listed.Value.Length * 4 / 3)
        + (EscapedBytes * (listed.Key.Length + listed.WriterName.Length + (listed.Refusal?.Length ?? 0)));

    /// <summary>Returns the first items that fit, and at least one, so that the reader always advances.</summary>
    private static (T[] Items, bool HasMore) Take<T>(IEnumerable<T> items, Func<T, int> sizeOf, int capacity)
    {
        List<T> taken = [];
        foreach (T item in items)
        {
            capacity -= sizeOf(item);
            if (capacity < 0 && taken.Count > 0)
            {
                return ([.. taken], true);
            }

            taken.Add(item);
        }

        return ([.. taken], false);
    }
}
