using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using NodeGroups.Runtime;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.CacheSteps;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Instances that keep their entries on the seeds folder of a test cluster. Its properties hold for the next starts.</summary>
internal sealed class RestartFarm(TestCluster cluster)
{
    public const string Basket = "basket";
    public const string Ticket = "ticket";

    // The event IDs with which the lines of TakeLogAsync start.
    public const string Saved = "#1971";
    public const string Loaded = "#1972";
    public const string NotSaved = "#1973";
    public const string NotLoaded = "#1974";
    public const string NotSearched = "#1976";

    private static readonly TestHostSetup s_setup = new() { KeepsSeeds = true };

    private int _seenLines;

    public static string SeedsFolder => Path.GetFullPath("/seeds/cluster-default.seeds");

    public static string SavedFile => Path.Combine(SeedsFolder, "node-cache-37a8eec1ce19687d.invalid+1.seed");

    public static string CacheFolder => Path.Combine(SeedsFolder, "cache-37a8eec1ce19687d");

    public TimeSpan? KeepOnDiskFor { get; set; } = TimeSpan.FromMinutes(15);

    public long BytesLimit { get; set; } = 8 << 20;

    public IDataProtectionProvider Keys { get; set; } = new EphemeralDataProtectionProvider();

    /// <summary>Gets or sets what gives a new process its faults.</summary>
    public Action<FaultyShare>? Faults { get; set; }

    /// <inheritdoc cref="PlatformWithShare.CpuShare"/>
    public double CpuShare { get; set; }

    public Action<IServiceCollection>? Configure { get; set; }

    /// <summary>Gets or sets whether shared values use the disk too, in which case its first steps are theirs.</summary>
    public bool StoresValues { get; set; } = true;

    public static FaultyShare ShareOf(TestHost host) => (FaultyShare)host.Get<StartPlan>().Platform.SharedDisk;

    public Task<TestHost> StartAsync() => cluster.StartAsync($"web{cluster.Hosts.Count}", Create, Build, s_setup);

    /// <summary>Starts an instance, and writes a basket and a ticket.</summary>
    public async Task<TestHost> StartWithEntriesAsync()
    {
        TestHost host = await StartAsync();
        await Cache(host).SetStringAsync(Basket, "tea");
        await Cache(host).SetStringAsync(Ticket, "ada");
        return host;
    }

    /// <summary>Starts a node without the cache, through which a test reaches the files.</summary>
    public async Task<ISharedDisk> OpenDiskAsync() =>
        (await cluster.StartAsync("operator", configure: null, s_setup)).Get<StartPlan>().Platform.SharedDisk;

    public Task StopAllAsync() => Task.WhenAll(cluster.Hosts.Where(static host => host.Name != "operator").Select(cluster.StopAsync));

    /// <summary>Returns the lines of the transcript since the last call, each after its event ID.</summary>
    public async Task<string[]> TakeLogAsync()
    {
        await cluster.DelayAsync(Seconds(0.1));
        string[] lines = [.. cluster.Lines.Skip(_seenLines).Select(static line => $"#{line.EventId} {line.Text}")];
        _seenLines += lines.Length;
        return lines;
    }

    /// <summary>Starts an instance, and checks its basket. A ticket must never be there.</summary>
    public async Task<TestHost> ExpectAtStartAsync(string? basket)
    {
        TestHost host = await StartAsync();
        Assert.That((await Cache(host).GetStringAsync(Basket), await Cache(host).GetStringAsync(Ticket)), Is.EqualTo((basket, (string?)null)));
        return host;
    }

    private HostApplicationBuilder Create()
    {
        cluster.TimeLimit = TimeSpan.FromHours(5);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.SetMinimumLevel(LogLevel.Information);
        (TimeSpan? keepFor, long limit) = (KeepOnDiskFor, BytesLimit);
        string? dataFolder = StoresValues ? null : "";
        builder.Services.AddNodeGroups(node => (node.SeedsFolder, node.DataFolder) = ("/seeds", dataFolder))
            .AddSingleton(Keys)
            .AddNodeGroupsDistributedCache(cache => (cache.KeepOnDiskFor, cache.BytesLimit) = (keepFor, limit));
        Configure?.Invoke(builder.Services);
        return builder;
    }

    private IHost Build(HostApplicationBuilder builder)
    {
        StartPlan plan = builder.Services.Where(static one => one.ServiceType == typeof(StartPlan))
            .Select(static one => (StartPlan)one.ImplementationInstance!).Last();
        FaultyShare share = new(plan.Platform.SharedDisk);
        Faults?.Invoke(share);
        PlatformWithShare platform = new(plan.Platform, share) { CpuShare = CpuShare };
        builder.Services.RemoveAll<StartPlan>().AddSingleton(plan with { Platform = platform });
        return builder.Build();
    }
}
