using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using ZiggyCreatures.Caching.Fusion;

namespace NodeGroups.UpgradeHost;

/// <summary>A <see cref="BusyNode"/> in a web application that uses every <see cref="Capability"/>.</summary>
internal static class WebInstance
{
    /// <summary>Runs the instance until the input ends.</summary>
    /// <param name="name">The node's name.</param>
    /// <param name="seeds">The addresses of its seed nodes.</param>
    /// <param name="dataFolder">Its data folder, in a parent folder that all nodes share.</param>
    public static async Task RunAsync(string name, string[] seeds, string dataFolder)
    {
        await using WebApplication app = Build(name, seeds, dataFolder);
        INode node = app.Services.GetRequiredService<INode>();
        DataFolderCheck folderCheck = new(node, dataFolder);
        await folderCheck.ReadAloneAsync();
        await app.StartAsync();

        string sharedFolder = Path.GetDirectoryName(dataFolder)!;
        Dictionary<Capability, CapabilityCheck> checks = new()
        {
            [Capability.Channels] = new ChannelCheck(node),
            [Capability.Hubs] = new HubCheck(node, app),
            [Capability.HybridCache] = new HybridCacheCheck(name, app.Services.GetRequiredService<HybridCache>()),
            [Capability.FusionCache] = new FusionCacheCheck(name, app.Services.GetRequiredService<IFusionCache>()),
            [Capability.Owners] = new OwnerCheck(node, sharedFolder),
            [Capability.Values] = new ValueCheck(node),
            [Capability.DataFolder] = folderCheck,
            [Capability.DistributedCache] = new DistributedCacheCheck(name, app.Services, sharedFolder),
            [Capability.SeedsFolder] = new SeedsFolderCheck(node),
        };

        await using BusyNode busy = await BusyNode.StartAsync(node, StopAsync);
        await Task.WhenAll(checks.Values.Select(check => check.StartAsync()));
        Console.WriteLine(busy);
        await AnswerRequestsAsync(checks);
        Console.WriteLine(await busy.StopAsync());

        async ValueTask StopAsync()
        {
            await Task.WhenAll(checks.Values.Select(check => check.StopAsync()));
            await app.StopAsync();
        }
    }

    private static WebApplication Build(string name, string[] seeds, string dataFolder)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));

        // The trial reads the standard output.
        builder.Logging.SetMinimumLevel(LogLevel.Warning)
            .AddConsole(console => console.LogToStandardErrorThreshold = LogLevel.Trace);
        builder.Services.AddNodeGroups(options =>
        {
            BusyNode.Configure(options, name, seeds);
            options.DataFolder = dataFolder;
            SeedsFolderCheck.Configure(options, Path.GetDirectoryName(dataFolder)!);
        });
        builder.Services.AddSingleton<IUserIdProvider, NodeNameAsUser>();
        builder.Services.AddSignalR().AddNodeGroups();
        builder.Services.AddHybridCache().AddNodeGroups();
        builder.Services.AddFusionCache().WithNodeGroupsBackplane();
        DistributedCacheCheck.AddCache(builder.Services);

        WebApplication app = builder.Build();
        app.MapHub<UpgradeHub>(UpgradeHub.Path);
        return app;
    }

    private static async Task AnswerRequestsAsync(Dictionary<Capability, CapabilityCheck> checks)
    {
        while (await ReadLineAsync() is { } line)
        {
            CheckRequest request = JsonSerializer.Deserialize<CheckRequest>(line, JsonSerializerOptions.Web)!;
            await Task.WhenAll(checks.Values.Select(check => check.RunAsync(request)));
            Console.WriteLine(JsonSerializer.Serialize(checks.ToDictionary(one => one.Key, one => one.Value.Findings)));
        }
    }

    // Even the console's asynchronous reads block their thread, and the node needs those of the pool.
    private static Task<string?> ReadLineAsync() => Task.Factory.StartNew(
        Console.ReadLine, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}
