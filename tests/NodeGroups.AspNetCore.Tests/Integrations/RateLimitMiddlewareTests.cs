using System.Globalization;
using System.Net;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using NodeGroups.RateLimiting;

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

    [Test]
    public async Task Retry_After_of_the_application_should_be_the_only_one()
    {
        await using WebNode web = await StartAsync(limit: 1, static options => options.OnRejected = static (context, _) =>
        {
            context.HttpContext.Response.Headers.Append("Retry-After", "60");
            return ValueTask.CompletedTask;
        });
        await CountAdmittedAsync(web);

        using HttpResponseMessage refusal = await web.Client.GetAsync(new Uri("/", UriKind.Relative));

        Assert.That(refusal.Headers.NonValidated["Retry-After"].ToString(), Is.EqualTo("60"));
    }

    [Test]
    public async Task Limiter_in_the_chain_of_a_policy_should_be_charged_once([Values] bool isOursFirst)
    {
        await using TokenBucketRateLimiter bucket = new(new TokenBucketRateLimiterOptions { TokenLimit = 6, TokensPerPeriod = 1, ReplenishmentPeriod = s_day });
        await using WebNode web = await StartAsync(limit: 100, options => options.AddPolicy("other", http => RateLimitPartition.Get("all", key =>
        {
            RateLimiter ours = Choose(http, key, 100).Factory(key);
            return isOursFirst ? RateLimiter.CreateChained(ours, bucket) : RateLimiter.CreateChained(bucket, ours);
        })));

        Assert.That(await CountAdmittedAsync(web, "/other"), Is.EqualTo(6));
    }

    [Test]
    public async Task Chain_should_not_be_idle_within_our_window_but_a_limiter_alone_should()
    {
        await using WebNode web = await StartAsync(limit: 1, static _ => { });
        RateLimitPartition<string> partition = NodeGroupsRateLimitPartition.GetFixedWindowLimiter(web.Services, "key", 5, s_day);
        await using ReplenishingRateLimiter alone = (ReplenishingRateLimiter)partition.Factory("key");
        await using ConcurrencyLimiter oneAtATime = new(new ConcurrencyLimiterOptions { PermitLimit = 1 });
        await using RateLimiter chain = RateLimiter.CreateChained(partition.Factory("key"), oneAtATime);
        using RateLimitLease running = await chain.AcquireAsync();

        // A partition does this with each of its limiters, and drops those that are idle.
        (chain as ReplenishingRateLimiter)?.TryReplenish();
        alone.TryReplenish();

        Assert.That(chain.IdleDuration, Is.Null.Or.EqualTo(TimeSpan.Zero));
        Assert.That(alone.IdleDuration, Is.EqualTo(TimeSpan.MaxValue));
    }

    [TestCase(3, 9)]
    [TestCase(9, 3)]
    public async Task Request_should_know_the_permits_of_its_tightest_limit(int global, int policy)
    {
        await using WebNode web = await StartAsync(policy, options =>
            options.GlobalLimiter = PartitionedRateLimiter.Create<HttpContext, string>(http => Choose(http, "all", global)));
        Uri balance = new("/balance", UriKind.Relative);

        Assert.That(await web.Client.GetStringAsync(balance), Is.EqualTo("2 of 3"));
        Assert.That(await web.Client.GetStringAsync(balance), Is.EqualTo("1 of 3"));
    }

    [Test]
    public async Task Lease_and_statistics_should_have_the_remaining_permits()
    {
        await using WebNode web = await StartAsync(limit: 1, static _ => { });
        await using RateLimiter limiter = NodeGroupsRateLimitPartition.GetFixedWindowLimiter(web.Services, "key", 5, s_day).Factory("key");

        using RateLimitLease lease = await limiter.AcquireAsync(2);

        Assert.That(lease.GetAllMetadata().Single().Value, Is.EqualTo(new PermitBalance(5, 3, s_day)));
        Assert.That(limiter.GetStatistics()!.CurrentAvailablePermits, Is.EqualTo(3));
    }

    [Test]
    public async Task Endpoint_should_be_able_to_charge_a_global_limiter_of_the_framework()
    {
        await using WebNode web = await StartAsync(limit: 1, static options => options.GlobalLimiter = PartitionedRateLimiter.Create<HttpContext, int>(
            static _ => RateLimitPartition.GetFixedWindowLimiter(0, static _ => new FixedWindowRateLimiterOptions { PermitLimit = 6, Window = s_day })));

        Assert.That(await CountAdmittedAsync(web, "/costly"), Is.EqualTo(2));
    }

    [TestCase(0, 1, 0, "PermitLimit")]
    [TestCase(1, 0, 0, "Window")]
    [TestCase(1, 366, 0, "Window")]
    [TestCase(1, 1, 2, "QueueLimit")]
    public void Option_that_cannot_be_honoured_should_be_named(int limit, int days, int queue, string option) => Assert.That(
        () => new RateLimiterOptions().AddNodeGroupsFixedWindowLimiter(
            "api", window => (window.PermitLimit, window.Window, window.QueueLimit) = (limit, days * s_day, queue)),
        Throws.InstanceOf<ArgumentException>().With.Message.Contains(option));

    [Test]
    public void Key_should_have_the_text_of_the_wire_format() => Assert.That(
        PolicyLimiters.Encode(("shop", (string?)null, true, 1.5, ("", new PathString("/a")))), Is.EqualTo("26:4:shop-4:True3:1.56:0:2:/A"));

    [Test]
    public void Key_without_a_text_should_be_refused() =>
        Assert.That(() => PolicyLimiters.Encode(new object()), Throws.ArgumentException.With.Message.Contains("ToString"));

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
            application.MapGet("/other", static () => "Welcome.").RequireRateLimiting("other");
            application.MapGet("/balance", static (HttpContext http) => $"{http.GetPermitBalance()?.Remaining} of {http.GetPermitBalance()?.Limit}")
                .RequireRateLimiting("api");
            application.MapGet("/costly", static (HttpContext http, IOptions<RateLimiterOptions> limits) =>
                limits.Value.GlobalLimiter!.AttemptAcquire(http, permitCount: 2).IsAcquired);
        },
        services => services.AddNodeGroupsRateLimiting()
            .AddRateLimiter(options => configure(options.AddPolicy("api", http => Choose(http, "api", limit)))));

    private static async Task<int> CountAdmittedAsync(WebNode web, string path = "/")
    {
        int admitted = 0;
        for (int request = 0; request < 10; request++)
        {
            using HttpResponseMessage response = await web.Client.GetAsync(new Uri(path, UriKind.Relative));
            admitted += response.StatusCode == HttpStatusCode.OK ? 1 : 0;
        }

        return admitted;
    }
}
