namespace NodeGroups.Gossip;

/// <summary>Trims repair's table of missing rumors once it is empty. The table grows on a joining node, which fetches
/// all messages of the last minute, and would otherwise keep 3 MB in each group.</summary>
internal static class TableTrimming
{
    private const int UsualCapacity = 1024;

    /// <summary>Shrinks a table and its queue when both are empty and large.</summary>
    public static void Trim<TKey, TValue, TOrder>(Dictionary<TKey, TValue> table, PriorityQueue<TKey, TOrder> queue)
        where TKey : notnull
    {
        if (table.Count == 0 && queue.Count == 0 && table.EnsureCapacity(0) > UsualCapacity)
        {
            table.TrimExcess();
            queue.TrimExcess();
        }
    }
}
