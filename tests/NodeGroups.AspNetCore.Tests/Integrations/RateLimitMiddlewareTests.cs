using System.Globalization;
using System.Net;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.AspNetCore.Tests;

internal sealed class RateLimitMiddlewareTests
{
    private static readonly TimeSpan s_day = TimeSpan.FromDays(1);

    [Test]
    public async Task Refusal_should_have_a_Retry_After_and_reach_the_application()
    {
        await using WebNode web = await StartAsync(limit: 2, static options =>
            options.OnRejected = static (context, stop) => new ValueTask(context.HttpContext.Response.WriteAsync("Later.", stop)));

        Assert.That(await CountAdmittedAsync(web), Is.EqualTo(2));
        using HttpResponseMessage refusal = await web.Client.GetAsync(new Uri("/", UriKind.Relative));

        Assert.That(refusal.Headers.RetryAfter?.Delta, Is.InRange(s_day / 2, s_day));
        Assert.That(await refusal.Content.ReadAsStringAsync(), Is.EqualTo("Later."));
    }

    [Test]
    public async Task Global_limiter_should_be_charged_once_for_each_request([Values] bool isChainedWithOurs)
    {
        await using WebNode web = await StartAsync(limit: 100, options =>
        {
            PartitionedRateLimiter<HttpContext> local = PartitionedRateLimiter.Create<HttpContext, int>(static _ =>
                RateLimitPartition.GetFixedWindowLimiter(0, static _ => new FixedWindowRateLimiterOptions { PermitLimit = 6, Window = s_day }));
            options.GlobalLimiter = isChainedWithOurs
                ? PartitionedRateLimiter.CreateChained(local, PartitionedRateLimiter.Create<HttpContext, string>(static http => Choose(http, "all", 100)))
                : local;
        });

        Assert.That(await CountAdmittedAsync(web), Is.EqualTo(6));
    }

    [TestCase(null, 1, "1", "key")]
    [TestCase("key", 0, "1", "permitLimit")]
    [TestCase("key", 1, "0", "window")]
    [TestCase("key", 1, "366", "window")]
    public void Bad_argument_should_be_named(string? key, int limit, string days, string parameter)
    {
        using ServiceProvider services = new ServiceCollection().BuildServiceProvider();

        Assert.That(
            () => NodeGroupsRateLimitPartition.GetFixedWindowLimiter(services, key!, limit, TimeSpan.Parse(days, CultureInfo.InvariantCulture)),
            Throws.InstanceOf<ArgumentException>().With.Property("ParamName").EqualTo(parameter));
    }

    [Test]
    public void Missing_line_should_be_named()
    {
        using ServiceProvider services = new ServiceCollection().BuildServiceProvider();

        Assert.That(
            () => NodeGroupsRateLimitPartition.GetFixedWindowLimiter(services, "key", 1, s_day),
            Throws.InvalidOperationException.With.Message.Contains("AddNodeGroupsRateLimiting()"));
    }

    private static RateLimitPartition<string> Choose(HttpContext http, string key, int limit) =>
        NodeGroupsRateLimitPartition.GetFixedWindowLimiter(http.RequestServices, key, limit, s_day);

    private static Task<WebNode> StartAsync(int limit, Action<RateLimiterOptions> configure) => WebNode.StartAsync(
        new InMemoryNetwork(),
        static application =>
        {
            application.UseRateLimiter();
            application.MapGet("/", static () => "Welcome.").RequireRateLimiting("api");
        },
        services => services.AddNodeGroupsRateLimiting()
            .AddRateLimiter(options => configure(options.AddPolicy("api", http => Choose(http, "api", limit)))));

    private static async Task<int> CountAdmittedAsync(WebNode web)
    {
        int admitted = 0;
        for (int request = 0; request < 10; request++)
        {
            using HttpResponseMessage response = await web.Client.GetAsync(new Uri("/", UriKind.Relative));
            admitted += response.StatusCode == HttpStatusCode.OK ? 1 : 0;
        }

        return admitted;
    }
}
