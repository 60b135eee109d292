using Microsoft.Extensions.Hosting;

namespace NodeGroups.Campaign;

/// <summary>Fills the caches of one process with slow factories, and changes the data behind them.</summary>
internal sealed class CacheWorkload(
    INode node, TimeProvider clock, Referee referee, CacheScenario scenario, IEnumerable<ICheckedCache> caches)
    : BackgroundService
{
    private const int Keys = 36;
    private const int Tags = 12;

    private static readonly string[] s_keys = [.. Enumerable.Range(0, Keys).Select(static i => $"key-{i}")];
    private static readonly string[] s_tags = [.. Enumerable.Range(0, Tags).Select(static i => $"tag-{i}")];

    public INode Node => node;

    public IEnumerable<ICheckedCache> Caches => caches;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (true)
        {
            await Task.Delay(referee.DrawPace(), clock, stoppingToken);
            if (scenario.IsChanging)
            {
                // The factories of all processes wait at different times, so changes overtake some of them.
                _ = FillAsync(referee.Random.Next(3), Task.Delay(referee.Draw(0, 3), clock, CancellationToken.None));
                await ChangeAsync(referee.Random.Next(Keys));
            }
        }
    }

    private static string KeyOf(int number) => s_keys[number];

    private static string TagOf(int number) => s_tags[number % Tags];

    /// <summary>Fills a third of the missing entries.</summary>
    private Task FillAsync(int third, Task query) => Task.WhenAll(
        from cache in caches
        from number in Enumerable.Range(0, Keys)
        where number % 3 == third && cache.Peek(KeyOf(number)) is null
        select cache.FillAsync(KeyOf(number), TagOf(number), async () =>
        {
            long value = referee.NextNumber();
            await query;
            return value;
        }));

    private Task ChangeAsync(int number)
    {
        (string key, string tag) = (KeyOf(number), TagOf(number));
        int kind = referee.Random.Next(200);
        IEnumerable<int> changed = kind switch
        {
            0 => Enumerable.Range(0, Keys),
            < 50 => Enumerable.Range(0, Keys).Where(other => other % Tags == number % Tags),
            _ => [number],
        };
        scenario.OnChanged(this, [.. changed.Select(KeyOf)]);
        return Task.WhenAll(caches.Select(cache => kind switch
        {
            0 => cache.ClearAsync(),
            < 50 => cache.RemoveByTagAsync(tag),
            < 100 when scenario.SpreadsSets || cache is CheckedHybridCache =>
                cache.SetAsync(key, tag, referee.NextNumber()),
            _ => cache.RemoveAsync(key),
        }));
    }
}
