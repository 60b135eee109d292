using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;

namespace NodeGroups.Trials;

/// <summary>Users who count in their sessions, each with one request at a time and on another instance each
/// time.</summary>
internal sealed class SessionUsers(SessionFarm farm)
{
    /// <summary>These spend most of their time waiting for the sick instance.</summary>
    private const int UsersOfAll = 24;

    /// <summary>These show what the healthy instances pay, as if a load balancer had taken the sick one out.</summary>
    private const int UsersOfHealthy = 4;

    private static readonly TimeSpan s_pauseOfAll = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan s_pauseOfHealthy = TimeSpan.FromMilliseconds(100);

    private volatile Tally _tally = new();

    /// <summary>Begins a new tally, which gets the requests that begin from now on.</summary>
    public Tally BeginTally() => _tally = new Tally();

    public Task RunAsync(CancellationToken end) => Task.WhenAll(
    [
        .. Enumerable.Range(0, UsersOfAll).Select(_ => CountAsync(farm.Urls.Count, s_pauseOfAll, end)),
        .. Enumerable.Range(0, UsersOfHealthy).Select(_ => CountAsync(farm.Urls.Count - 1, s_pauseOfHealthy, end)),
    ]);

    private async Task CountAsync(int instances, TimeSpan pause, CancellationToken end)
    {
        // A request that was given up could still overwrite later ones, with any cache.
        using HttpClient browser = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Timeout.InfiniteTimeSpan };
        int confirmed = 0;
        try
        {
            for (int turn = Random.Shared.Next(instances); ; turn++)
            {
                await Task.Delay(pause * (0.5 + Random.Shared.NextDouble()), end);
                (Tally tally, int place, long start) = (_tally, turn % instances, Stopwatch.GetTimestamp());
                int? count = await TryCountAsync(browser, farm.Urls[place], end);
                TimeSpan time = Stopwatch.GetElapsedTime(start);
                tally.Answers.Add(new Answer(place < farm.Urls.Count - 1, time, count is null, count <= confirmed));
                confirmed = count ?? confirmed;
            }
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            // The trial is over.
        }
    }

    private static async Task<int?> TryCountAsync(HttpClient browser, Uri instance, CancellationToken end)
    {
        try
        {
            return int.Parse(await browser.GetStringAsync(new Uri(instance, "/count"), end), CultureInfo.InvariantCulture);
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    /// <summary>What came of one request.</summary>
    internal sealed record Answer(bool IsOfHealthy, TimeSpan Time, bool HasFailed, bool HasGoneBack);

    /// <summary>The requests of one phase.</summary>
    internal sealed class Tally
    {
        public ConcurrentBag<Answer> Answers { get; } = [];

        public int Confirmed => Answers.Count(one => !one.HasFailed);

        public int GoneBack => Answers.Count(one => one.HasGoneBack);

        public int CountFailed(bool ofHealthy) => Answers.Count(one => one.HasFailed && one.IsOfHealthy == ofHealthy);

        /// <summary>Returns the milliseconds within which the healthy instances have given a share of their answers;
        /// infinity if they have given none.</summary>
        public double GetMilliseconds(double share)
        {
            double[] times = [.. Answers.Where(one => one.IsOfHealthy).Select(one => one.Time.TotalMilliseconds).Order()];
            return times.Length == 0 ? double.PositiveInfinity : times[(int)((times.Length - 1) * share)];
        }
    }
}
