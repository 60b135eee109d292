using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using NodeGroups.Testing;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>An application with all lines of the README starts in its tests, and offers no address there.</summary>
internal sealed class TestServerTests
{
    [Test]
    public async Task Application_should_start_on_a_test_server([Values("", "http://*:8080")] string urls)
    {
        WebApplicationBuilder builder = Create(urls);
        await using WebApplication application = builder.Build();
        application.MapGet("/", static () => "Hello");

        await application.StartAsync();

        using HttpClient client = application.GetTestClient();
        Assert.That(await client.GetStringAsync(new Uri("/", UriKind.Relative)), Is.EqualTo("Hello"));
        await application.StopAsync();
    }

    [Test]
    public Task Application_should_start_in_a_test_cluster([Values("", "http://*:8080", "http://localhost:5000")] string urls) =>
        TestCluster.RunAsync(1, urls, static async (cluster, urls) =>
        {
            await cluster.StartAsync("web", () => Create(urls), static builder => builder.Build());
            TestHost worker = await cluster.StartAsync("worker", AddEveryLine);
            await cluster.DelayAsync(TimeSpan.FromSeconds(3));

            Assert.That(worker.Node.All.View.Members, Has.Count.EqualTo(2));
            Assert.That(worker.Node.All.View.Members.SelectMany(static member => member.Tags.Keys), Has.None.Contains("shop"));
        });

    private static WebApplicationBuilder Create(string urls)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder([$"--urls={urls}"]);
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        AddEveryLine(builder);
        return builder;
    }

    private static void AddEveryLine(IHostApplicationBuilder builder)
    {
        builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));
        builder.Services.AddNodeGroupsDistributedCache();
        builder.Services.AddNodeGroupsOutputCache();
        builder.Services.AddNodeGroupsRateLimiting();
        builder.Services.AddNodeGroupsServiceEndpoint("shop");
        builder.Services.AddServiceDiscovery().AddNodeGroupsServiceEndpointProvider();
        builder.Services.AddSignalR().AddNodeGroups();
        builder.Services.AddHybridCache().AddNodeGroups();
        builder.Services.AddFusionCache().WithNodeGroupsBackplane();
    }
}
