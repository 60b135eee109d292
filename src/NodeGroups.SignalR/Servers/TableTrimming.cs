namespace NodeGroups.SignalR;

/// <summary>Trims a dictionary or set that is mostly empty. Otherwise it would keep its peak capacity.</summary>
internal static class TableTrimming
{
    private const int SmallCapacity = 256;

    public static void Shrink<TKey, TValue>(this Dictionary<TKey, TValue> table)
        where TKey : notnull
    {
        if (table.Capacity > SmallCapacity && table.Count < table.Capacity / 8)
        {
            table.TrimExcess(2 * table.Count);
        }
    }

    public static void Shrink<T>(this HashSet<T> table)
    {
        if (table.Capacity > SmallCapacity && table.Count < table.Capacity / 8)
        {
            table.TrimExcess(2 * table.Count);
        }
    }
}
