namespace NodeGroups.Campaign;

/// <summary>The cache of an instance. When all is quiet, it has no row that has changed in the database.</summary>
internal sealed class ShopCache(Shop shop, INode node, ICheckedCache cache)
{
    private static readonly string[] s_rows = [.. Enumerable.Range(0, 24).Select(static i => $"row-{i}")];

    /// <summary>The changes of instances that were cut off and had not met this one.</summary>
    private readonly Dictionary<long, INode> _changesOfStrangers = [];

    public Task FillAsync() => Task.WhenAll(
        from row in s_rows
        where cache.Peek(row) is null
        select cache.FillAsync(row, "rows", () => Task.FromResult(shop.Database.GetValueOrDefault(row))));

    public Task ChangeRowAsync()
    {
        string row = shop.Referee.Choose(s_rows);
        shop.Database[row] = shop.Referee.NextNumber();
        shop.Referee.Cluster.Log($"{node.Name} changes {row}");
        foreach (ShopInstance other in shop.Ready.Where(one => shop.Ward.IsCutOff(node.Id) && shop.Ward.AreStrangers(node, one.Node)))
        {
            other.Cache._changesOfStrangers.Add(shop.Database[row], node);
        }

        return cache.RemoveAsync(row);
    }

    public void Check()
    {
        foreach (string row in s_rows.Where(row => cache.Peek(row) < shop.Database.GetValueOrDefault(row)))
        {
            // No instance can learn of a change whose writer has ended without ever reaching it.
            if (_changesOfStrangers.GetValueOrDefault(shop.Database[row]) is not { Stopped.IsCompleted: true })
            {
                shop.Referee.Report($"The cache of {node.Name} has a stale {row}.");
            }
        }
    }
}
