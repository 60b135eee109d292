using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Testing;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Caching;

namespace NodeGroups.AspNetCore.Tests;

internal sealed class EarlySessionCommitTests
{
    [TestCase(1, ExpectedResult = "Stored: 1", TestName = "Session_should_be_stored_before_the_response_starts")]
    [TestCase(CacheLimits.ValueBytes + 1, ExpectedResult = "Stored: 0", TestName = "Failed_commit_should_not_fail_the_response")]
    public async Task<string> RequestPageAsync(int sessionBytes)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseTestServer();
        builder.Services.AddNodeGroups(static _ => { }).AddNodeGroupsDistributedCache().AddSession();
        builder.Services.AddDataProtection().UseEphemeralDataProtectionProvider();
        await using WebApplication application = builder.Build();
        application.UseSession().Run(async context =>
        {
            context.Session.Set("cart", new byte[sessionBytes]);
            await context.Response.StartAsync();
            int entries = context.RequestServices.GetRequiredService<CacheStarter>().Statistics.Entries;
            await context.Response.WriteAsync($"Stored: {entries}");
        });
        await application.StartAsync();

        using HttpClient client = application.GetTestClient();
        return await client.GetStringAsync("/");
    }

    /// <summary>The early commit only logs its failure, and relies on the session middleware to commit again.</summary>
    [Test]
    public async Task Middleware_should_repeat_a_failed_commit()
    {
        CacheThatFailsOnce cache = new();
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseTestServer();
        builder.Services.AddSingleton<IDistributedCache>(cache).AddSingleton<IStartupFilter, EarlySessionCommit>();
        builder.Services.AddSession().AddDataProtection().UseEphemeralDataProtectionProvider();
        await using WebApplication application = builder.Build();
        application.UseSession().Run(static context =>
        {
            context.Session.SetString("cart", "tea");
            return context.Response.WriteAsync("Added");
        });
        await application.StartAsync();

        using HttpClient client = application.GetTestClient();
        await client.GetStringAsync("/");

        Assert.That(cache.Writes, Is.EqualTo(2));
    }

    [Test]
    public async Task Failed_commits_should_be_logged_once_and_then_counted()
    {
        FakeTimeProvider clock = new();
        CacheThatFailsOnce cache = new();
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseTestServer();
        builder.Services.AddSingleton<IDistributedCache>(cache).AddSingleton<IStartupFilter, EarlySessionCommit>();
        builder.Services.AddSingleton<TimeProvider>(clock).AddFakeLogging();
        builder.Services.AddSession().AddDataProtection().UseEphemeralDataProtectionProvider();
        await using WebApplication application = builder.Build();
        application.UseSession().Run(context =>
        {
            cache.Writes = 0;
            context.Session.SetString("cart", "tea");
            return context.Response.WriteAsync("Added");
        });
        await application.StartAsync();

        using HttpClient client = application.GetTestClient();
        for (int i = 0; i < 3; i++)
        {
            await client.GetStringAsync("/");
        }

        clock.Advance(TimeSpan.FromMinutes(2));

        IReadOnlyList<FakeLogRecord> lines = application.Services.GetFakeLogCollector().GetSnapshot();
        Assert.That(lines.Single(static line => line.Id.Id == 1977).Exception, Is.TypeOf<TimeoutException>());
        Assert.That(lines.Single(static line => line.Id.Id == 1978).Message, Does.StartWith("Suppressed 2 similar"));
    }

    private sealed class CacheThatFailsOnce()
        : MemoryDistributedCache(Options.Create(new MemoryDistributedCacheOptions())), IDistributedCache
    {
        public int Writes { get; set; }

        Task IDistributedCache.SetAsync(
            string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token) =>
            ++Writes == 1 ? Task.FromException(new TimeoutException()) : SetAsync(key, value, options, token);
    }
}
