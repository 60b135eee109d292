using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>Measures what three healthy instances pay for a sick fourth one, and logs that as a <see cref="Rung"/>.</summary>
internal sealed class LadderScenario(TestCluster cluster)
{
    /// <summary>What precedes the result in the transcript.</summary>
    public const string ResultMark = "== rung ";

    /// <summary>The bytes a second of 20 Mbit/s.</summary>
    private const int Link = 2_500_000;

    private const int OperationsInSecond = 10;
    private const int SettlingSeconds = 20;
    private const int MeasuredSeconds = 30;

    private static readonly TimeSpan s_streamWarmUp = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_streamTime = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan s_arrival = TimeSpan.FromSeconds(60);

    private readonly List<double>[] _milliseconds = [[], [], [], []];
    private readonly Dictionary<long, (TimeSpan Time, LadderInstance Sender)> _published = [];
    private LadderInstance[] _healthy = [];
    private int _failures;
    private int _missing;

    /// <summary>Runs the row that the seed names, counting from one, so that one process can run all rows.</summary>
    public static Task RunAsync(TestCluster cluster, Sickness?[] rows) =>
        new LadderScenario(cluster).RunAsync(rows[cluster.Seed - 1]);

    private static void AddInstance(IHostApplicationBuilder host) =>
        host.Services.AddNodeGroupsDistributedCache().AddHostedService<LadderInstance>();

    /// <summary>Returns the 90th percentile of some times. Without any, no message has arrived.</summary>
    private static double Percentile(List<double> times) =>
        times.Count == 0 ? s_arrival.TotalMilliseconds : times.Order().ElementAt(times.Count * 9 / 10);

    private async Task RunAsync(Sickness? sickness)
    {
        cluster.TimeLimit = TimeSpan.FromHours(1);
        cluster.CutsEndConnections = true;
        for (int i = 1; i <= 4; i++)
        {
            (await cluster.StartAsync($"web{i}", AddInstance)).UploadLimit = Link;
        }

        _healthy = [.. cluster.Hosts.Take(3).Select(static host => host.Get<LadderInstance>())];
        Array.ForEach(_healthy, one => one.Received += number => OnReceived(one, number));
        await cluster.DelayAsync(TimeSpan.FromSeconds(10));
        if (sickness is not null)
        {
            new Patient(cluster, cluster.Hosts[3], sickness).Infect();
        }

        await OperateAsync();
        TimeSpan before = cluster.Elapsed;
        TestHost further = await cluster.StartAsync("further", AddInstance);
        TimeSpan start = cluster.Elapsed - before;
        await cluster.DelayAsync(TimeSpan.FromSeconds(5));
        before = cluster.Elapsed;
        await cluster.StopAsync(further);
        TimeSpan stop = cluster.Elapsed - before;
        (double share, int lost) = await StreamAsync();
        Rung rung = new(
            [.. _milliseconds.Select(Percentile)],
            (double)_failures / (_milliseconds.Length * OperationsInSecond * MeasuredSeconds),
            _missing + lost,
            share,
            start.TotalSeconds,
            stop.TotalSeconds);
        cluster.Log(ResultMark + JsonSerializer.Serialize(rung));
    }

    /// <summary>Starts operations at a fixed rate, however long the earlier ones take.</summary>
    private async Task OperateAsync()
    {
        List<Task> running = [];
        for (int number = -SettlingSeconds * OperationsInSecond; number < MeasuredSeconds * OperationsInSecond; number++)
        {
            LadderInstance one = _healthy[Math.Abs(number) % _healthy.Length];
            _published.Add(number, (cluster.Elapsed, one));
            _missing += _healthy.Length - 1;
            running.Add(MeasureAsync(one.PublishAsync, number, times: null));
            running.Add(MeasureAsync(one.CallAsync, number, _milliseconds[1]));
            running.Add(MeasureAsync(one.WriteValueAsync, number, _milliseconds[2]));
            running.Add(MeasureAsync(one.WriteSessionAsync, number, _milliseconds[3]));
            await cluster.DelayAsync(TimeSpan.FromSeconds(1.0 / OperationsInSecond));
        }

        await Task.WhenAll(running);
    }

    /// <summary>Runs an operation. It counts unless its number is negative.</summary>
    private async Task MeasureAsync(Func<long, Task> operation, long number, List<double>? times)
    {
        TimeSpan start = cluster.Elapsed;
        Task running = operation(number);
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (number >= 0)
        {
            _failures += running.IsCompletedSuccessfully ? 0 : 1;
            times?.Add((cluster.Elapsed - start).TotalMilliseconds);
        }
    }

    private void OnReceived(LadderInstance receiver, long number)
    {
        (TimeSpan sent, LadderInstance sender) = _published[number];
        if (receiver == sender)
        {
            return;
        }

        _missing--;
        if (number >= 0)
        {
            _milliseconds[0].Add((cluster.Elapsed - sent).TotalMilliseconds);
        }
    }

    private async Task<(double Share, int Lost)> StreamAsync()
    {
        LadderInstance[] receivers = _healthy[1..];
        TimeSpan end = cluster.Elapsed + s_streamWarmUp + s_streamTime;
        Task<int> publishing = PublishUntilAsync(end);
        await cluster.DelayAsync(s_streamWarmUp);
        int before = receivers.Min(static one => one.Streamed);
        await cluster.DelayAsync(s_streamTime);
        int arrived = receivers.Min(static one => one.Streamed) - before;
        int published = await publishing;
        while (cluster.Elapsed < end + s_arrival && (_missing > 0 || receivers.Any(one => one.Streamed < published)))
        {
            await cluster.DelayAsync(TimeSpan.FromSeconds(1));
        }

        double share = (double)arrived * LadderInstance.StreamMessageBytes / s_streamTime.TotalSeconds / Link;
        return (share, receivers.Sum(one => published - one.Streamed));
    }

    private async Task<int> PublishUntilAsync(TimeSpan end)
    {
        // Virtual time stands still while a publisher never waits, so it needs a last message.
        double most = 4 * (end - cluster.Elapsed).TotalSeconds * Link / LadderInstance.StreamMessageBytes;
        int published = 0;
        for (; cluster.Elapsed < end && published < most; published++)
        {
            await _healthy[0].StreamAsync();
        }

        return published;
    }
}
