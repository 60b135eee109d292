using System.Collections.Concurrent;

namespace NodeGroups.Trials;

/// <summary>The processes of <c>samples/Deployment</c>, which all start and stop at once, and the route to them.</summary>
internal sealed class ShopSite(DeploymentPlatform platform, int size, CancellationToken end)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);

    /// <summary>The instances from their readiness to their end, so that requests also reach those that stop.</summary>
    private readonly ConcurrentDictionary<int, Uri> _running = [];
    private volatile int _stops;
    private volatile bool _isStopping;
    private int _answers;
    private int _answersInStops;

    public int Answers => _answers;

    /// <summary>Gets the answers that came after SIGTERM.</summary>
    public int AnswersInStops => _answersInStops;

    public Task StartAsync()
    {
        _isStopping = false;
        return Task.WhenAll(Enumerable.Range(0, size).Select(async place =>
        {
            await platform.StartAsync(place);
            _running[place] = platform[place].Url;
        }));
    }

    public Task StopAsync()
    {
        _isStopping = true;
        _stops++;
        return Task.WhenAll(Enumerable.Range(0, size).Select(async place =>
        {
            await platform.StopAsync(place);
            _running.TryRemove(place, out _);
        }));
    }

    /// <summary>Makes a request at any instance.</summary>
    /// <returns>False if none runs or a stop has cut it off. It may have taken effect even so.</returns>
    /// <exception cref="HttpRequestException">An instance has answered with an error, or not at all outside a stop.</exception>
    public async Task<bool> TryAsync(Func<Uri, Task> request)
    {
        (int stops, bool wasStopping) = (_stops, _isStopping);
        if (_running.Values.Shuffle().FirstOrDefault() is { } instance)
        {
            try
            {
                await request(instance);
                Interlocked.Increment(ref _answers);
                Interlocked.Add(ref _answersInStops, _isStopping ? 1 : 0);
                return true;
            }
            catch (HttpRequestException failure) when (failure.StatusCode is null && (wasStopping || _stops != stops))
            {
                // A proxy would answer 502.
            }
        }

        await Task.Delay(s_pause, end);
        return false;
    }

    /// <summary>Opens the page, and waits through a restart if it has to.</summary>
    public async Task<ShopBrowser.Page> OpenAsync(ShopBrowser browser)
    {
        ShopBrowser.Page? page = null;
        while (page is null)
        {
            await TryAsync(async instance => page = await browser.OpenAsync(instance, end));
        }

        return page;
    }
}
