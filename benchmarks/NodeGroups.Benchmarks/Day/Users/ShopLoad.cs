using NodeGroups.Benchmarks.Backplanes;

namespace NodeGroups.Benchmarks.Day;

/// <summary>The shop's users. Their requests arrive at a fixed rate, whether or not earlier ones have ended.</summary>
internal sealed class ShopLoad
{
    private readonly Journal _journal;
    private readonly Browser _browser;

    /// <summary>The requests take these in turn.</summary>
    private readonly Func<TimeSpan, Task>[] _mix;
    private long _lastMessage;

    public ShopLoad(Journal journal, Browser browser, Audience hubClients, Audience instances)
    {
        (_journal, _browser) = (journal, browser);
        Products = new CacheReaders(browser, journal, "/products");
        SessionUsers sessions = new(browser, journal);
        _mix =
        [
            sessions.RequestAsync,
            Products.RequestAsync,
            due => SendAsync("/say", hubClients, due),
            sessions.RequestAsync,
            new CacheReaders(browser, journal, "/pages").RequestAsync,
            new LimitedClients(browser, journal).RequestAsync,
            sessions.RequestAsync,
            Products.RequestAsync,
            due => SendAsync("/announce", instances, due),
            due => browser.GetAsync("/plain", due),
        ];
    }

    public CacheReaders Products { get; }

    /// <summary>Sends requests until the token is cancelled, and waits for the last.</summary>
    /// <remarks>It has a thread of its own, because the timers of the pool are some milliseconds late.</remarks>
    public Task RunAsync(int rate, CancellationToken end) =>
        Task.Factory.StartNew(() => Run(rate, end), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default).Unwrap();

    private Task Run(int rate, CancellationToken end)
    {
        List<Task> running = [];
        TimeSpan start = _journal.Now;
        for (long i = 0; !end.IsCancellationRequested; i++)
        {
            TimeSpan due = start + TimeSpan.FromSeconds((double)i / rate);
            Waiting.For(TimeSpan.FromMilliseconds(Math.Max(0, Math.Ceiling((due - _journal.Now).TotalMilliseconds))), CancellationToken.None);
            running.Add(_mix[i % _mix.Length](due));
            if (i % rate == 0)
            {
                running.RemoveAll(static request => request.IsCompletedSuccessfully);
            }
        }

        return Task.WhenAll(running);
    }

    private async Task SendAsync(string path, Audience audience, TimeSpan due)
    {
        long number = Interlocked.Increment(ref _lastMessage);
        if (await _browser.GetAsync($"{path}?number={number}", due) is { } answer)
        {
            audience.OnSent(number, due, answer.Port);
        }
    }
}
