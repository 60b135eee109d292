using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using NodeGroups.Owners;
using NodeGroups.Testing;

namespace NodeGroups.ComparedApp;

/// <summary>Runs a scenario in a test cluster, and returns what its application has observed.</summary>
internal sealed class ScenarioRun(TestCluster cluster, Scenario scenario, bool hasSmallHeap)
{
    /// <summary>The seconds after the last operation and the incident in which everything has to end.</summary>
    private const double Tail = 15;

    private static readonly string[] s_groups = ["all", "live", "defined"];
    private static readonly string[] s_keys = [.. Enumerable.Range(0, 100).Select(static key => $"key{key}")];

    /// <summary>The only internal member that this program uses.</summary>
    private static readonly PropertyInfo s_heapLimit =
        typeof(TestHostSetup).GetProperty("HeapLimit", BindingFlags.Instance | BindingFlags.NonPublic)
        ?? throw new MissingMemberException(nameof(TestHostSetup), "HeapLimit");

    private LoadDriver[] _drivers = [];
    private double _start = double.PositiveInfinity;

    public Scenario Scenario => scenario;

    public bool HasSmallHeap => hasSmallHeap;

    public Measures Measures { get; } = new();

    /// <summary>Gets all processes in the order of their start.</summary>
    public List<Instance> Instances { get; } = [];

    /// <summary>Gets an instance that the incident spares.</summary>
    public Instance Observer => field ??= Instances.Find(one => !scenario.Victims.Contains(one.Member))!;

    public double Now => cluster.Elapsed.TotalSeconds;

    public bool HasLoad => Now >= _start;

    public Instance FindInstance(int member) => Instances.FindLast(one => one.Member == member)!;

    public Task DelayAsync(double seconds) =>
        seconds > 0 ? cluster.DelayAsync(TimeSpan.FromSeconds(seconds)) : Task.CompletedTask;

    /// <summary>Waits until a second of the load.</summary>
    public Task WaitUntilAsync(double second) => DelayAsync(_start + second - Now);

    public async Task<Dictionary<string, double>> RunAsync()
    {
        _drivers = Array.ConvertAll(scenario.Loads, load => new LoadDriver(this, load));
        await StartClusterAsync();
        await DelayAsync(scenario.WarmUp);

        _start = Now;
        CountTraffic(sign: -1);
        Task load = Task.WhenAll([CauseIncidentAsync(), .. _drivers.Select(static driver => driver.DriveAsync())]);
        await WatchOwnersAsync(EndAsync(load));
        CountTraffic(sign: 1);
        Array.ForEach(_drivers, static driver => driver.Finish());
        return Measures.ToFigures();
    }

    private async Task EndAsync(Task load)
    {
        // A fixed end keeps the frames of an idle cluster comparable.
        double incidentEnd = scenario.IncidentAt + (3 * Scenario.DeploymentSlot);
        await WaitUntilAsync(Math.Max(Scenario.Window + Tail, incidentEnd + (Tail / 3)));
        await load;
    }

    private async Task StartClusterAsync()
    {
        cluster.CutsEndConnections = true;
        for (int zone = 1; zone < scenario.Zones; zone++)
        {
            for (int other = 0; other < zone; other++)
            {
                cluster.LinkBetween($"zone{zone}", $"zone{other}").Delay = TimeSpan.FromSeconds(scenario.ZoneDelay);
            }
        }

        for (int member = 0; member < scenario.Members; member++)
        {
            await StartAsync(member, earlier: null);
        }
    }

    private async Task StartAsync(int member, TestHost? earlier)
    {
        double start = Now;
        Instance instance = new(member, scenario.IsImpaired(member));
        Instances.Add(instance);
        TestHostSetup setup = new() { Address = Instance.AddressOf(member), Zone = $"zone{member % scenario.Zones}" };
        if (hasSmallHeap)
        {
            s_heapLimit.SetValue(setup, (long)Scenario.SmallHeap);
        }

        await (earlier is null ? Task.CompletedTask : cluster.RestartAsync(earlier));
        instance.Host =
            earlier ?? await cluster.StartAsync($"member{member}", host => Register(host, member, setup.Zone), setup);
        instance.Host.UploadLimit = (long)scenario.Link;
        (instance.Services, instance.Node) = (instance.Host.Services, instance.Host.Node);
        instance.Clock = instance.Get<TimeProvider>();
        instance.Node.Groups.Put("defined", Enumerable.Range(0, scenario.InGroups).Select(Instance.AddressOf));
        if (scenario.IsIn("live", member))
        {
            await instance.Node.JoinAsync("live");
        }

        await Task.WhenAll(_drivers.Select(driver => driver.OpenAsync(instance)));
        instance.ReadyAt = Now;
        Measures.AddTime(HasLoad ? "startup-under-load" : "startup", Now - start);
    }

    private void Register(IHostApplicationBuilder host, int member, string zone)
    {
        host.Logging.SetMinimumLevel(LogLevel.Warning).AddProvider(Measures);
        host.Services.AddNodeGroups(options => options.Zone = scenario.Zones > 1 ? zone : null);
        Array.ForEach(_drivers, driver => driver.Register(host.Services, FindInstance(member)));
    }

    private async Task DisturbAsync(Disturbance disturbance)
    {
        await WaitUntilAsync(disturbance.At);
        Instances.ForEach(one => one.Host.Lag = TimeSpan.FromSeconds(disturbance.Lag));
        await DelayAsync(disturbance.Seconds);
        Instances.ForEach(static one => one.Host.Lag = TimeSpan.Zero);
    }

    private async Task CauseIncidentAsync()
    {
        if (scenario.Disturbance is { } disturbance)
        {
            await DisturbAsync(disturbance);
        }

        await WaitUntilAsync(scenario.IncidentAt);
        await (scenario.Incident == Incident.ScaleOut
            ? Task.WhenAll(StartAsync(scenario.Members, earlier: null), StartAsync(scenario.Members + 1, earlier: null))
            : Task.WhenAll(scenario.Victims.Select(FindInstance).Select(HitAsync)));
    }

    private async Task HitAsync(Instance victim, int position)
    {
        switch (scenario.Incident)
        {
            case Incident.Freeze:
                cluster.Pause(victim.Host, TimeSpan.FromSeconds(scenario.Duration));
                break;
            case Incident.Starve:
                victim.Host.Starve(TimeSpan.FromSeconds(scenario.Duration));
                break;
            case Incident.Lag:
                victim.Host.Lag = TimeSpan.FromSeconds(scenario.Duration);
                break;
            case Incident.Kill:
                End(victim);
                victim.WasKilled = true;
                cluster.Kill(victim.Host);
                break;
            case Incident.ScaleIn:
                await StopAsync(victim);
                break;
            default:
                double slot = scenario.IncidentAt + (position * Scenario.DeploymentSlot);
                await WaitUntilAsync(slot);
                await StopAsync(victim);
                await WaitUntilAsync(slot + Scenario.DeploymentSlot - 2);
                await StartAsync(victim.Member, victim.Host);
                break;
        }
    }

    private async Task StopAsync(Instance instance)
    {
        End(instance);
        await cluster.StopAsync(instance.Host);
        Measures.AddTime("shutdown", Now - instance.EndedAt);
    }

    private void End(Instance instance)
    {
        CountFrames(instance, sign: 1);
        instance.EndedAt = Now;
    }

    private void CountTraffic(int sign)
    {
        Measures.Count("cluster.bytes", sign * cluster.Hosts.Sum(static host => host.BytesSent));
        Instances.FindAll(one => one.RunsThroughout(Now, Now)).ForEach(one => CountFrames(one, sign));
    }

    private void CountFrames(Instance instance, int sign) =>
        Measures.Count("cluster.frames", sign * instance.Node.GetStatus().Totals.MessagesSent);

    /// <summary>Looking at views sends nothing, so every scenario does it, whatever its operations are.</summary>
    private async Task WatchOwnersAsync(Task end)
    {
        Dictionary<string, (GroupView View, NodeAddress?[] Owners)> seen = [];
        for (; !end.IsCompleted; await DelayAsync(0.1))
        {
            foreach (string group in s_groups)
            {
                if (Observer.Node.Groups.TryGet(group, out GroupView? view)
                    && !ReferenceEquals(view, seen.GetValueOrDefault(group).View))
                {
                    NodeAddress?[] owners = Array.ConvertAll(s_keys, key => view.FindOwner(key)?.Address);
                    NodeAddress?[] before = seen.GetValueOrDefault(group).Owners ?? owners;
                    Measures.Count(
                        $"find-owner-{group}.changes",
                        owners.Zip(before).Count(static pair => pair.First != pair.Second));
                    seen[group] = (view, owners);
                }
            }
        }

        await end;
    }
}
