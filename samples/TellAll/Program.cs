// Removes a changed price from the caches of all instances, and clears them when a message may have been lost:
// docs/gossip.md. Expected output:
//   At first, tea costs 3 on web-1 and 3 on web-2.
//   After the message, tea costs 4 on web-1 and 4 on web-2.
//   Without a message, tea costs 4 on web-1 and 4 on web-2.
//   After the crash, tea costs 5 on web-1 and 5 on web-2.
using System.Collections.Concurrent;
using NodeGroups;
using NodeGroups.Delivery;

// A topic has a name and a type of message. Here the message is the name of a product.
Topic<string> priceChanged = Topic.Create<string>("prices.changed");

// This stands for the database that all instances share.
ConcurrentDictionary<string, int> database = new() { ["tea"] = 3 };

await using Node web1 = await Node.StartAsync(new NodeOptions { Name = "web-1" });
await using Node web2 = await Node.StartAsync(new NodeOptions { Name = "web-2", Seeds = { web1.Address } });
await using Node admin = await Node.StartAsync(new NodeOptions { Name = "admin", Seeds = { web1.Address } });
await web1.All.WaitForMembersAsync(3);
await web2.All.WaitForMembersAsync(3);

await using PriceCache cache1 = new(database, web1.All.Subscribe(priceChanged));
await using PriceCache cache2 = new(database, web2.All.Subscribe(priceChanged));
ShowPrices("At first");

// Change the database first, then tell all instances.
database["tea"] = 4;
await admin.All.GossipAsync(priceChanged, "tea");
await WaitForBothCachesAsync();
ShowPrices("After the message");

// This time the admin crashes before it can send its message.
database["tea"] = 5;
ShowPrices("Without a message");
admin.Abort();
await WaitForBothCachesAsync();
ShowPrices("After the crash");

void ShowPrices(string when)
{
    Console.WriteLine($"{when}, tea costs {cache1.GetPrice("tea")} on web-1 and {cache2.GetPrice("tea")} on web-2.");
}

async Task WaitForBothCachesAsync()
{
    await cache1.Invalidated.WaitAsync();
    await cache2.Invalidated.WaitAsync();
}

/// <summary>The prices that one instance keeps in memory.</summary>
internal sealed class PriceCache : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, int> _prices = [];
    private readonly ConcurrentDictionary<string, int> _database;
    private readonly ISubscription<string> _changes;
    private readonly Task _listening;

    public PriceCache(ConcurrentDictionary<string, int> database, ISubscription<string> changes)
    {
        _database = database;
        _changes = changes;
        _listening = Task.WhenAll(RemoveChangedPricesAsync(), ClearAfterLossAsync());
    }

    /// <summary>Lets this demonstration wait until the cache has reacted. An application does not need it.</summary>
    public SemaphoreSlim Invalidated { get; } = new(0);

    public int GetPrice(string product)
    {
        lock (_lock)
        {
            if (!_prices.TryGetValue(product, out int price))
            {
                price = _database[product];
                _prices[product] = price;
            }

            return price;
        }
    }

    public async ValueTask DisposeAsync()
    {
        // Disposing the subscription ends both loops.
        await _changes.DisposeAsync();
        await _listening;
        Invalidated.Dispose();
    }

    private async Task RemoveChangedPricesAsync()
    {
        await foreach (Rumor<string> message in _changes)
        {
            lock (_lock)
            {
                _prices.Remove(message.Value);
            }

            Invalidated.Release();
        }
    }

    private async Task ClearAfterLossAsync()
    {
        await foreach (LossReport report in _changes.WatchLossAsync())
        {
            lock (_lock)
            {
                _prices.Clear();
            }

            Invalidated.Release();
        }
    }
}
