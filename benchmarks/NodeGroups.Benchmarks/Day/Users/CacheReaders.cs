namespace NodeGroups.Benchmarks.Day;

/// <summary>Reads cached products or pages, and changes one in every tenth request. Some seconds after a change, no healthy instance may
/// serve what it has replaced.</summary>
/// <param name="browser">The browser.</param>
/// <param name="journal">The journal.</param>
/// <param name="path">The path of the cached things.</param>
internal sealed class CacheReaders(Browser browser, Journal journal, string path)
{
    /// <summary>A prime that spreads the rows in use over the whole import, so that a loss at its end shows, too.</summary>
    private const int Stride = 7919;

    private readonly Subjects<Row> _rows = new(journal, Journal.Deadline, static number => new Row(number * Stride % ShopDatabase.Products, Version: 0));
    private long _lastVersion;
    private long _imported;

    public async Task RequestAsync(TimeSpan due)
    {
        Row row = _rows.Take();
        if (Random.Shared.Next(10) == 0)
        {
            long version = Interlocked.Increment(ref _lastVersion);

            // The invalidation of an impaired instance may be late.
            Answer? answer = await browser.GetAsync($"{path}/{row.Id}/change?version={version}", due);
            _rows.Return(answer is { Sample.IsHealthy: true } ? row with { Version = version } : row);
            return;
        }

        long least = Math.Max(row.Version, Volatile.Read(ref _imported));
        if (await browser.GetAsync($"{path}/{row.Id}", due) is { Sample.IsHealthy: true } read && read.Number < least)
        {
            journal.Report($"The instance at the port {read.Port} serves the version {read.Number} of {path}/{row.Id} after {least}.");
        }

        _rows.Return(row);
    }

    /// <summary>Changes all rows.</summary>
    /// <param name="import">Writes a version into each row, and invalidates it.</param>
    /// <param name="token">Ends the day early.</param>
    public async Task ImportAsync(Func<long, Task> import, CancellationToken token)
    {
        long version = Interlocked.Increment(ref _lastVersion);
        await import(version);
        await Task.Delay(Journal.Deadline, token);
        Volatile.Write(ref _imported, version);
    }

    private sealed record Row(int Id, long Version);
}
