using System.Collections.Concurrent;

namespace NodeGroups.Trials;

/// <summary>Users who fill their baskets, and others who sign in and out. They throw <see cref="RecipeFailedException"/> if
/// the shop forgets what it has confirmed.</summary>
internal sealed class ShopUsers(ShopSite site, HttpClient http, CancellationToken end)
{
    private const int Buyers = 16;
    private const int Doors = 4;

    /// <summary>So many visitors of a door are signed in at a time. Some thus sign out a restart after they have signed in.</summary>
    private const int VisitorsInside = 3;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(40);

    /// <summary>The cookies of all who have signed out, as they were before that.</summary>
    private readonly ConcurrentQueue<ShopBrowser> _revoked = [];

    /// <summary>The confirmed changes of each buyer and each door.</summary>
    private readonly int[] _changes = new int[Buyers + Doors];

    public int Items => _changes[..Buyers].Sum();

    public int SignOuts => _revoked.Count;

    /// <summary>Starts them. They continue until they fail or are cancelled.</summary>
    public Task[] Start() => [.. Enumerable.Range(0, _changes.Length).Select(user => user < Buyers ? BuyAsync(user) : ComeAndGoAsync(user))];

    /// <summary>Waits until each user has seen a page and made changes since this call.</summary>
    public async Task WaitForChangesAsync()
    {
        const int Changes = 3;
        int[] before = [.. _changes];
        while (_changes.Zip(before).Any(static user => user.First < user.Second + Changes))
        {
            await Task.Delay(s_pause, end);
        }
    }

    /// <summary>Tries the cookies of those who have signed out.</summary>
    /// <param name="skipped">The number of the earliest sign-outs to leave out.</param>
    public Task CheckSignOutsAsync(int skipped) => Parallel.ForEachAsync(_revoked.ToArray()[skipped..], end, async (cookies, _) =>
    {
        if ((await site.OpenAsync(cookies)).User is { } name)
        {
            throw new RecipeFailedException($"{name} has signed out, but is signed in again.");
        }
    });

    private async Task BuyAsync(int user)
    {
        string name = $"buyer{user}";
        ShopBrowser browser = await SignInAsync(name);
        string[] owed = [];
        for (int item = 0; ; item++)
        {
            string[] basket = await ExpectUserAsync(browser, name);
            if (owed.Except(basket).ToArray() is [_, ..] lost)
            {
                throw new RecipeFailedException($"The basket of {name} has lost {lost.Length} of {owed.Length} items.");
            }

            owed = basket;
            if (await site.TryAsync(instance => browser.AddAsync(instance, $"{item}", end)))
            {
                owed = [.. basket, $"{item}"];
                Interlocked.Increment(ref _changes[user]);
            }

            await Task.Delay(s_pause * 2 * Random.Shared.NextDouble(), end);
        }
    }

    private async Task ComeAndGoAsync(int door)
    {
        Queue<(string Name, ShopBrowser Browser)> inside = [];
        for (int visitor = 0; ; visitor++)
        {
            inside.Enqueue(($"visitor{door}-{visitor}", await SignInAsync($"visitor{door}-{visitor}")));
            if (inside.Count <= VisitorsInside)
            {
                continue;
            }

            (string name, ShopBrowser browser) = inside.Dequeue();
            await ExpectUserAsync(browser, name);
            ShopBrowser copy = browser.Copy();
            await ExpectUserAsync(copy, name);
            if (await site.TryAsync(instance => browser.SignOutAsync(instance, end)))
            {
                _revoked.Enqueue(copy);
                Interlocked.Increment(ref _changes[door]);
            }

            await Task.Delay(s_pause * 2 * Random.Shared.NextDouble(), end);
        }
    }

    private async Task<ShopBrowser> SignInAsync(string name)
    {
        ShopBrowser browser = new(http);
        do
        {
            await site.OpenAsync(browser);
        }
        while (!await site.TryAsync(instance => browser.SignInAsync(instance, name, end)));
        return browser;
    }

    /// <returns>The basket.</returns>
    private async Task<string[]> ExpectUserAsync(ShopBrowser browser, string name)
    {
        ShopBrowser.Page page = await site.OpenAsync(browser);
        return page.User == name ? page.Basket : throw new RecipeFailedException($"{name} is no longer signed in.");
    }
}
