namespace NodeGroups.Campaign;

/// <summary>The cache of an instance. When all is quiet, it has no row that has changed in the database.</summary>
internal sealed class ShopCache(Shop shop, INode node, ICheckedCache cache)
{
    private static readonly string[] s_rows = [.. Enumerable.Range(0, 24).Select(static i => $"row-{i}")];

    public Task FillAsync() => Task.WhenAll(
        from row in s_rows
        where cache.Peek(row) is null
        select cache.FillAsync(row, "rows", () => Task.FromResult(shop.Database.GetValueOrDefault(row))));

    public Task ChangeRowAsync()
    {
        string row = shop.Referee.Choose(s_rows);
        shop.Database[row] = shop.Referee.NextNumber();
        shop.Referee.Cluster.Log($"{node.Name} changes {row}");
        return cache.RemoveAsync(row);
    }

    public void Check()
    {
        foreach (string row in s_rows.Where(row => cache.Peek(row) < shop.Database.GetValueOrDefault(row)))
        {
            shop.Referee.Report($"The cache of {node.Name} has a stale {row}.");
        }
    }
}
