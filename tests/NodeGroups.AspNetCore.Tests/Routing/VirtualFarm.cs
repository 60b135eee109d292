using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using NodeGroups.Routing;
using NodeGroups.Testing;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>The steps that tests of routing take in virtual time.</summary>
internal static class VirtualFarm
{
    public static TimeSpan Seconds(double seconds) => TimeSpan.FromSeconds(seconds);

    public static async Task<TestHost[]> StartFarmAsync(this TestCluster cluster, int count, RoutingLimits? limits = null)
    {
        for (int i = 0; i < count; i++)
        {
            await cluster.StartWebAsync(limits: limits);
        }

        await cluster.DelayAsync(Seconds(2));
        return [.. cluster.Hosts];
    }

    /// <param name="cluster">The cluster.</param>
    /// <param name="map">Maps further endpoints.</param>
    /// <param name="limits">The limits; null for the defaults.</param>
    /// <param name="application">The application's name.</param>
    /// <param name="addFirst">Adds services before all others.</param>
    public static Task<TestHost> StartWebAsync(
        this TestCluster cluster,
        Action<WebApplication>? map = null,
        RoutingLimits? limits = null,
        string application = "shop",
        Action<IServiceCollection>? addFirst = null) => cluster.StartAsync(
        $"web{cluster.Hosts.Count}",
        () =>
        {
            WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new() { ApplicationName = application });
            builder.WebHost.UseTestServer();
            builder.Logging.AddFilter("Microsoft", LogLevel.Warning);
            addFirst?.Invoke(builder.Services);
            RoutedApp.AddServices(builder.Services.AddRouting().AddSingleton(limits ?? RoutingLimits.CreateDefault()));
            return builder;
        },
        builder =>
        {
            WebApplication web = builder.Build();
            RoutedApp.Map(web);
            map?.Invoke(web);
            return web;
        });

    public static ValueTask<IKeyHold?> TryHoldAsync(this TestHost host, string key) => host.Get<IHolders>().TryHoldAsync(key);

    public static async Task<IKeyHold> HoldAsync(this TestHost host, string key) =>
        await host.TryHoldAsync(key) ?? throw new AssertionException($"{host.Name} did not get the key {key}.");

    /// <summary>Sends a request, and returns when its response has started.</summary>
    public static Task<HttpResponseMessage> OpenAsync(
        this TestHost host, string path, HttpContent? body = null, CancellationToken cancellationToken = default)
    {
        HttpRequestMessage request = new(body is null ? HttpMethod.Get : HttpMethod.Post, $"http://shop.test{path}");
        request.Content = body;
        return new HttpMessageInvoker(VirtualBrowser.ServerOf(host).CreateHandler()).SendAsync(request, cancellationToken);
    }

    /// <returns>The body of a successful response, and otherwise its status.</returns>
    public static async Task<string> GetAsync(this TestHost host, string path, HttpContent? body = null)
    {
        using HttpResponseMessage response = await host.OpenAsync(path, body);
        return response.IsSuccessStatusCode ? await response.Content.ReadAsStringAsync() : $"{(int)response.StatusCode}";
    }

    /// <summary>Returns the memory of the host's streams, the keys that it holds, and those that it knows as their owner.</summary>
    public static (long Bytes, int Held, int Owned) Measure(this TestHost host)
    {
        RoutingParts parts = host.Get<RoutingParts>();
        return (parts.Budget.Used, parts.Holders.Protocol!.HeldCount, parts.Holders.Protocol.OwnedCount);
    }

    /// <summary>Waits until no running host has a stream or a key.</summary>
    public static Task UntilIdleAsync(this TestCluster cluster) => cluster.UntilAsync(
        () => cluster.Hosts.All(static host => !host.IsRunning || host.Measure() == default), Seconds(30));

    /// <summary>Returns a key with the prefix <c>jobs/</c> whose owner is the given host.</summary>
    public static string FindOwnedKey(this TestHost owner) => owner.FindOwnedKeys().First();

    public static IEnumerable<string> FindOwnedKeys(this TestHost owner)
    {
        HolderView view = new(owner.Node.All.View.Members);
        return Enumerable.Range(0, 1000).Select(static i => $"jobs/{i}")
            .Where(key => view.FindOwner(KeyHash.Of(key)) == owner.Node.Id);
    }

    public static async Task<TimeSpan> MeasureAsync(this TestCluster cluster, Func<Task> step)
    {
        TimeSpan before = cluster.Elapsed;
        await step();
        return cluster.Elapsed - before;
    }
}
