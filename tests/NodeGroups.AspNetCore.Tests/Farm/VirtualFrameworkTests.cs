using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Testing;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Parts of ASP.NET Core in a test cluster.</summary>
internal sealed class VirtualFrameworkTests
{
    [Test]
    public Task Memory_caches_should_expire_in_virtual_time() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost host = await cluster.StartAsync("web", static web => web.Services.AddDistributedMemoryCache().AddHybridCache());
        await host.Get<HybridCache>().SetAsync("price", 1);
        await host.Get<IDistributedCache>().SetAsync("session", [1], new() { SlidingExpiration = TimeSpan.FromMinutes(20) });
        Assert.That(await ReadAsync(), Is.EqualTo((1, true)));

        await cluster.DelayAsync(TimeSpan.FromMinutes(21));

        Assert.That(await ReadAsync(), Is.EqualTo((2, false)));

        async Task<(int, bool)> ReadAsync() => (
            await host.Get<HybridCache>().GetOrCreateAsync("price", static _ => ValueTask.FromResult(2)),
            await host.Get<IDistributedCache>().GetAsync("session") is not null);
    });

    [Test]
    public void Own_real_timer_should_fail_a_run_but_no_housekeeping()
    {
        TestClusterException failure = Assert.ThrowsAsync<TestClusterException>(() => TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost host = await cluster.StartAsync("web", static web => web.Services.AddHttpClient());
            using HttpClient client = host.Get<IHttpClientFactory>().CreateClient();
            using SqliteConnection database = new("Data Source=:memory:");
            await database.OpenAsync();
            await cluster.DelayAsync(TimeSpan.FromSeconds(7));
            await Task.Delay(1);
        }));

        Assert.That(failure.Message, Does.Contain("failed at 00:00:07").And.Contain("A real timer"));
    }

    /// <summary>With its length, a browser takes a response for complete while the middleware is still at work.</summary>
    [Test]
    public Task Session_should_be_stored_before_its_response_starts() => TestCluster.RunAsync(1, static async cluster =>
    {
        EphemeralDataProtectionProvider keyRing = new();
        TestHost[] hosts = [await cluster.StartAsync("a", Create, Build), await cluster.StartAsync("b", Create, Build)];
        VirtualBrowser browser = new(cluster);

        for (int visit = 1; visit <= 2 * hosts.Length; visit++)
        {
            Assert.That(await browser.OpenAsync("/"), Is.EqualTo($"{visit}"));
        }

        WebApplicationBuilder Create()
        {
            WebApplicationBuilder builder = WebApplication.CreateBuilder();
            builder.WebHost.UseTestServer();
            builder.Services.AddNodeGroupsDistributedCache().AddSession().AddSingleton<IDataProtectionProvider>(keyRing);
            return builder;
        }

        static WebApplication Build(WebApplicationBuilder builder)
        {
            WebApplication application = builder.Build();
            application.UseSession().Run(static async http =>
            {
                int visit = (http.Session.GetInt32("visits") ?? 0) + 1;
                http.Session.SetInt32("visits", visit);
                await http.Response.WriteAsync($"{visit}");
                await http.Response.CompleteAsync();
            });
            return application;
        }
    });
}
