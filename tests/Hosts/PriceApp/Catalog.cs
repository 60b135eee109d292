using System.Collections.Concurrent;

namespace NodeGroups.PriceHost;

internal sealed record Price(string Product, long Value);

/// <summary>One instance's copy of the prices.</summary>
/// <param name="database">A folder with a file for each product, whose length is its price.</param>
/// <param name="product">The product that this instance changes. A file of that name with <c>.hidden</c> hides the database.</param>
internal sealed class Catalog(string database, string product)
{
    private readonly ConcurrentDictionary<string, long> _prices = [];

    private bool HasDatabase => !File.Exists(Path.Combine(database, $"{product}.hidden"));

    public async Task<Price?> TryChangeAsync()
    {
        if (!HasDatabase)
        {
            return null;
        }

        string file = Path.Combine(database, $"{product}.price");
        await File.AppendAllTextAsync(file, "+");
        return new Price(product, new FileInfo(file).Length);
    }

    public async Task ApplyAsync(Price price, CancellationToken stop)
    {
        await Task.Delay(20, stop);
        _prices[price.Product] = price.Value;
    }

    public Task ReloadAsync(CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        string[] files = HasDatabase ? Directory.GetFiles(database, "*.price") : throw new IOException("The database does not answer.");
        Array.ForEach(files, file => _prices[Path.GetFileNameWithoutExtension(file)] = new FileInfo(file).Length);
        return Task.CompletedTask;
    }

    public override string ToString() => string.Join(' ', _prices.OrderBy(static one => one.Key).Select(static one => one.Value));
}
