using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>Runs a <see cref="FlowCase"/>, and logs its <see cref="FlowScore"/>.</summary>
/// <remarks>Beside a stream, the first host makes a small call and publishes a light message in another group, four times
/// a second.</remarks>
internal sealed class FlowScenario(TestCluster cluster, FlowCase given)
{
    /// <summary>What precedes the result in the transcript.</summary>
    public const string ResultMark = "== score ";

    private const int SeedsPerRound = 100;

    /// <inheritdoc cref="FlowCase.MostBytes"/>
    private const int MostMessages = 60_000;

    private const int LightBytes = 100;
    private const double LightInterval = 0.25;
    private const double SettlingSeconds = 8;
    private const double DrainingSeconds = 600;

    private static readonly RpcMethod<int, int> s_echo = RpcMethod.Create<int, int>("echo");

    /// <summary>The groups of each host. The first is for light messages.</summary>
    private readonly List<IGroup[]> _groups = [];
    private readonly FlowMessages _messages = new(cluster);
    private readonly HashSet<NodeId> _dead = [];
    private double _longestWait;
    private double _longestCall;
    private int _failedCalls;
    private int _published;

    private double Now => cluster.Elapsed.TotalSeconds;

    private TestZoneLink Link => cluster.LinkBetween("near", "far");

    private long BytesSent => given.Link is null ? cluster.Hosts[0].BytesSent : Link.BytesSent;

    private int HealthyHosts => given.Hosts - given.DegradedHosts;

    private int FirstHosts => given.Incident == FlowIncident.HostJoins ? given.Hosts - 1 : given.Hosts;

    /// <summary>Returns the seed of a case. It names the case, so that one process can run many.</summary>
    public static int SeedOf(int place, int round) => (SeedsPerRound * round) + place + 1;

    /// <summary>Runs the case that the seed names. The seed 0 does nothing.</summary>
    public static Task RunAsync(TestCluster cluster) => cluster.Seed == 0
        ? Task.CompletedTask
        : new FlowScenario(cluster, FlowCase.All[(cluster.Seed % SeedsPerRound) - 1]).RunAsync();

    private async Task RunAsync()
    {
        cluster.TimeLimit = TimeSpan.FromHours(2);
        cluster.Latency = TimeSpan.FromSeconds(given.Latency);
        Link.Delay = TimeSpan.FromMilliseconds(10);
        for (int i = 0; i < FirstHosts; i++)
        {
            await StartHostAsync();
        }

        await DelayAsync(SettlingSeconds);
        Link.Limit = given.Link;
        cluster.Loss = given.Loss;
        Task incident = CauseIncidentAsync();
        await DelayAsync(Math.Max(0, -given.At));

        double start = Now;
        _messages.SettledAt = start + given.At + given.Settling;
        long sentBefore = BytesSent;
        FlowRequests requests = new(cluster, given, _messages);
        Task load = given.Rate is { } rate
            ? requests.RunAsync(_groups[0][1..], rate)
            : LoadAsync(end: start + given.Seconds);
        await Task.WhenAll(load, incident, DisturbAsync());
        for (double end = Now + DrainingSeconds; Now < end && _messages.Missing > _messages.ReportedLost;)
        {
            await DelayAsync(LightInterval);
        }

        cluster.Log(ResultMark + JsonSerializer.Serialize(Score(requests, _messages.LoadArrivedAt - start, BytesSent - sentBefore)));
    }

    private FlowScore Score(FlowRequests requests, double seconds, long bytesSent)
    {
        double payload = (double)(_published + requests.Published) * given.Bytes;
        double capacity = given.Incident == FlowIncident.LinkNarrows
            ? (given.At * given.Link!.Value) + ((seconds - given.At) * Link.Limit!.Value)
            : seconds * (given.Link ?? given.Upload!.Value);

        // Where several publish, each upload carries a part of the payload, and each direction of a link half.
        int limitedLinks = given.Publishers;
        if (given.Link is not null)
        {
            limitedLinks = given.Publishers <= given.Near ? 1 : 2;
        }

        return new FlowScore(
            _messages.Missing,
            _dead.Count,
            Share: given.Rate is null ? payload / limitedLinks / capacity : 0,
            Copies: bytesSent / payload * (given.Link is null ? limitedLinks : 1),
            Math.Max(_longestWait, requests.LongestWait),
            _messages.LoadDelay,
            _messages.LightDelay,
            _longestCall,
            _failedCalls)
        {
            Frames = requests.Frames,
            FramesAfter = requests.FramesAfter,
            Delayed = _messages.DelayedPercent,
        };
    }

    private Task DelayAsync(double seconds) => cluster.DelayAsync(TimeSpan.FromSeconds(seconds));

    private async Task StartHostAsync()
    {
        int index = cluster.Hosts.Count;
        string site = index < given.Near ? "near" : "far";
        TestHost host = await cluster.StartAsync(
            $"n{index}",
            builder => builder.Services.AddNodeGroups(options => options.Zone = given.KnowsZones ? site : null),
            new TestHostSetup { Zone = site });
        host.UploadLimit = given.Upload;
        host.Node.Handle(s_echo, static (number, _, _) => ValueTask.FromResult(number));
        bool isHealthy = index < HealthyHosts;
        _groups.Add(await Task.WhenAll(Enumerable.Range(0, given.Groups + 1).Select(async number =>
        {
            IGroup group = await host.Node.JoinAsync($"g{number}");
            _ = _messages.ReadAsync(group, isHealthy);
            return group;
        })));
        if (isHealthy)
        {
            _ = WatchAsync(host);
        }
    }

    private async Task WatchAsync(TestHost host)
    {
        string[] degraded = [.. Enumerable.Range(HealthyHosts, given.DegradedHosts).Select(static index => $"n{index}")];
        await foreach (GroupViewChange change in host.Node.All.WatchAsync())
        {
            _dead.UnionWith(change.Failed.Where(one => !degraded.Contains(one.Name)).Select(static one => one.Id));
        }
    }

    private async Task LoadAsync(double end)
    {
        Task streams = Task.WhenAll(
            [.. _groups.Take(given.Publishers).SelectMany(static groups => groups[1..]).Select(group => StreamAsync(group, end))]);
        FlowMessages.Source light = _messages.AddSource(_groups[0][0], isLight: true);
        List<Task> small = [];
        while (!streams.IsCompleted || (Now < end && _messages.Missing > 0))
        {
            // A lost frame fails a call, whatever the queues hold.
            if (given.Loss == 0)
            {
                small.Add(CallAsync());
            }

            small.Add(_messages.PublishAsync(light, LightBytes));
            await DelayAsync(LightInterval);
        }

        await Task.WhenAll([streams, .. small]);
    }

    private async Task StreamAsync(IGroup group, double end)
    {
        FlowMessages.Source source = _messages.AddSource(group, isLight: false);
        while (Now < end && _published < Math.Min(MostMessages, given.MostBytes / given.Bytes))
        {
            double start = Now;
            _published++;
            await _messages.PublishAsync(source, given.Bytes);
            _longestWait = Math.Max(_longestWait, Now - start);
            if (given.Pause > 0)
            {
                await DelayAsync(given.Pause);
            }
        }
    }

    private async Task CallAsync()
    {
        double start = Now;
        TestHost target = cluster.Hosts[Math.Min(HealthyHosts, FirstHosts) - 1];
        Task call = cluster.Hosts[0].Node.CallAsync(target.Address, s_echo, 1).AsTask();
        await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        _longestCall = Math.Max(_longestCall, Now - start);
        if (!call.IsCompletedSuccessfully)
        {
            _failedCalls++;
        }
    }

    private async Task DisturbAsync()
    {
        if (given.DisturbedAt is { } at)
        {
            await DelayAsync(at);
            SetLag(cluster.Hosts, seconds: 0.03);
            await DelayAsync(0.5);
            SetLag(cluster.Hosts, seconds: 0);
        }
    }

    private static void SetLag(IEnumerable<TestHost> hosts, double seconds)
    {
        foreach (TestHost host in hosts)
        {
            host.Lag = TimeSpan.FromSeconds(seconds);
        }
    }

    private async Task CauseIncidentAsync()
    {
        await DelayAsync(Math.Max(0, given.At));
        TestHost first = cluster.Hosts[0];
        TestHost last = cluster.Hosts[^1];
        TestHost[] degraded = [.. cluster.Hosts.Skip(HealthyHosts)];
        switch (given.Incident)
        {
            case FlowIncident.LinkNarrows:
                Link.Limit = given.Link / 100;
                break;
            case FlowIncident.HostJoins:
                await StartHostAsync();
                break;
            case FlowIncident.HostFreezes:
                cluster.Pause(last, TimeSpan.FromHours(1));
                break;
            case FlowIncident.HostLags or FlowIncident.TwoHostsLag:
                SetLag(degraded, seconds: 0.9);
                break;
            case FlowIncident.HostIsThrottled:
                last.UploadLimit = given.At < 0 ? 2_000 : given.Upload / 20;
                break;
            case FlowIncident.HostPauses:
                for (double end = Now - given.At + given.Seconds; Now < end; await DelayAsync(2.4))
                {
                    cluster.Pause(last, TimeSpan.FromSeconds(1.2));
                }

                break;
            case FlowIncident.PublisherIsCutOff:
                cluster.Cut([first], cluster.Hosts.Skip(1));
                await DelayAsync(3);
                cluster.Heal();
                break;
            case FlowIncident.LinkBreaks:
                cluster.Cut(first, cluster.Hosts[1]);
                break;
            case FlowIncident.LinkBreaksOutbound:
                cluster.CutOneWay(first, cluster.Hosts[1]);
                break;
            case FlowIncident.LinkBreaksInbound:
                cluster.CutOneWay(cluster.Hosts[1], first);
                break;
            case FlowIncident.HostsCrash:
                Array.ForEach(degraded, cluster.Crash);
                break;
            case FlowIncident.HostsFreeze:
                Array.ForEach(degraded, host => cluster.Pause(host, TimeSpan.FromSeconds(15)));
                break;
            case FlowIncident.HostsStarve:
                await StarveAsync(degraded, delay: 3, seconds: 30);
                break;
            case FlowIncident.HostsStayStarved:
                Array.ForEach(degraded, static host => host.Starve(TimeSpan.FromSeconds(1)));
                break;
            case FlowIncident.HostsStarveGradually:
                for (int step = 1; step < 100; step++)
                {
                    Array.ForEach(degraded, host => host.Starve(TimeSpan.FromMilliseconds(20 * step)));
                    await DelayAsync(0.1);
                }

                await StarveAsync(degraded, delay: 2, seconds: 30);
                break;
            case FlowIncident.HostsStutter:
                for (double pause = 0.1; pause < 3; pause *= 1.2)
                {
                    Array.ForEach(degraded, host => cluster.Pause(host, TimeSpan.FromSeconds(pause)));
                    await DelayAsync(pause + 0.001);
                }

                break;
            case FlowIncident.PublisherStalls:
                await StarveAsync([first], delay: 1, seconds: 1);
                break;
            case FlowIncident.AllPause:
                await Task.WhenAll(cluster.Hosts.Select(PauseAtRandomAsync));
                break;
        }
    }

    private async Task StarveAsync(TestHost[] hosts, double delay, double seconds)
    {
        Array.ForEach(hosts, host => host.Starve(TimeSpan.FromSeconds(delay)));
        await DelayAsync(seconds);
        Array.ForEach(hosts, static host => host.Starve(TimeSpan.Zero));
    }

    private async Task PauseAtRandomAsync(TestHost host)
    {
        for (double end = Now - given.At + given.Seconds; Now < end;)
        {
            double pause = cluster.Random.Next(1, 150) / 1000.0;
            cluster.Pause(host, TimeSpan.FromSeconds(pause));
            await DelayAsync(pause + cluster.Random.NextDouble());
        }
    }
}
