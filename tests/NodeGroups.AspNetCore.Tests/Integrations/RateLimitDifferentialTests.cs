using System.Net;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Testing;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>The same policies get the same requests: with the framework's limiters on one instance, and with ours on three.</summary>
[Parallelizable(ParallelScope.Children)]
internal sealed class RateLimitDifferentialTests
{
    private static readonly TimeSpan s_day = TimeSpan.FromDays(1);

    /// <summary>Each sets the policies "a" and "b", which the paths of these names require.</summary>
    private static readonly Dictionary<string, Action<RateLimiterOptions, Limiters>> s_policies = new()
    {
        ["one count for each policy"] = static (options, limiters) => limiters.Add(limiters.Add(options, "a", 5), "b", 5),
        ["one key in two policies"] = static (options, limiters) => ByKey(options, limiters, static http => User(http) ?? "anonymous"),
        ["keys of null"] = static (options, limiters) => ByKey(options, limiters, User),
        ["addresses"] = static (options, limiters) => ByKey(options, limiters, static http => new IPAddress(User(http)?.Length ?? 9)),
        ["tuples"] = static (options, limiters) => ByKey(options, limiters, static http => (User(http), http.Request.Path)),
        ["options by key"] = static (options, limiters) => limiters.Add(options, "a", 2)
            .AddPolicy("b", http => limiters.Get(http, User(http), User(http) == "ann" ? 1 : 4)),
        ["a global limit"] = static (options, limiters) => ByKey(options, limiters, User, limit: 8).GlobalLimiter = Global(limiters, 8),
        ["a global chain"] = static (options, limiters) => ByKey(options, limiters, User, limit: 99).GlobalLimiter =
            PartitionedRateLimiter.CreateChained(Global(limiters, 9), Global(limiters, 6), Global(limiters, 6)),
        ["a chain in a policy"] = static (options, limiters) => limiters.Add(options, "a", 2).AddPolicy("b", http => RateLimitPartition.Get(
            User(http),
            user => RateLimiter.CreateChained(
                new ConcurrencyLimiter(new ConcurrencyLimiterOptions { PermitLimit = 1 }), limiters.Get(http, user, 3).Factory(user)))),
        ["a header of the application"] = static (options, limiters) => ByKey(options, limiters, User).OnRejected = static (context, stop) =>
        {
            context.HttpContext.Response.Headers.Append("Retry-After", "60");
            return new ValueTask(context.HttpContext.Response.WriteAsync($"Wait for {context.HttpContext.Response.Headers.RetryAfter}.", stop));
        },
    };

    private static IEnumerable<string> Names => s_policies.Keys;

    [TestCaseSource(nameof(Names))]
    public async Task Three_instances_should_answer_as_the_framework_does_on_one(string name)
    {
        await using WebApplication alone = Build(CreateBuilder(), name, new Limiters(AreOurs: false));
        await alone.StartAsync();
        string[] expected = await RequestAsync([alone.Services]);
        Assert.That(expected, Has.Some.Contains(" 200 ").And.Some.Contains(" 429 "));

        await TestCluster.RunAsync(1, new Reference(name, expected), static async (cluster, reference) =>
        {
            List<IServiceProvider> instances = [];
            for (int i = 0; i < 3; i++)
            {
                instances.Add((await StartOursAsync(cluster, $"web-{i}", reference.Name)).Services);
            }

            Assert.That(await RequestAsync(instances), Is.EqualTo(reference.Answers));
        });
    }

    [Test]
    public Task Applications_of_one_cluster_should_have_counts_of_their_own() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost shop = await StartOursAsync(cluster, "shop", "keys of null");
        TestHost catalog = await StartOursAsync(cluster, "catalog", "keys of null", application: "catalog");

        Assert.That(await RequestAsync([catalog.Services]), Is.EqualTo(await RequestAsync([shop.Services])));
    });

    private static Task<TestHost> StartOursAsync(TestCluster cluster, string host, string name, string application = "shop") =>
        cluster.StartAsync(host, () => CreateBuilder(application), builder =>
        {
            builder.Services.AddNodeGroupsRateLimiting();
            return Build(builder, name, new Limiters(AreOurs: true));
        });

    private static WebApplicationBuilder CreateBuilder(string application = "shop")
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ApplicationName = application });
        builder.WebHost.UseTestServer();
        return builder;
    }

    private static WebApplication Build(WebApplicationBuilder builder, string name, Limiters limiters)
    {
        builder.Services.AddRouting().AddRateLimiter(options =>
        {
            options.RejectionStatusCode = StatusCodes.Status429TooManyRequests;
            s_policies[name](options, limiters);
        });
        WebApplication application = builder.Build();
        application.UseRateLimiter();
        application.MapGet("/a", static () => "").RequireRateLimiting("a");
        application.MapGet("/b", static () => "").RequireRateLimiting("b");
        application.MapGet("/plain", static () => "");
        application.MapGet("/free", static () => "").DisableRateLimiting();
        return application;
    }

    private static async Task<string[]> RequestAsync(List<IServiceProvider> instances)
    {
        string[] paths = ["/a", "/A", "/b", "/plain", "/free"];
        string[] queries = ["", "?user=", "?user=ann", "?user=Ann"];
        string[] answers = new string[120];
        for (int i = 0; i < answers.Length; i++)
        {
            string url = paths[i % paths.Length] + queries[i % queries.Length];
            using HttpClient client = ((TestServer)instances[i % instances.Count].GetRequiredService<IServer>()).CreateClient();
            client.Timeout = Timeout.InfiniteTimeSpan;
            using HttpResponseMessage response = await client.GetAsync(new Uri(url, UriKind.Relative));
            answers[i] = $"{url} {(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
        }

        return answers;
    }

    private static string? User(HttpContext http) => http.Request.Query["user"];

    private static RateLimiterOptions ByKey<TKey>(RateLimiterOptions options, Limiters limiters, Func<HttpContext, TKey> keyOf, int limit = 3) =>
        options.AddPolicy("a", http => limiters.Get(http, keyOf(http), limit)).AddPolicy("b", http => limiters.Get(http, keyOf(http), limit));

    private static PartitionedRateLimiter<HttpContext> Global(Limiters limiters, int limit) =>
        PartitionedRateLimiter.Create<HttpContext, string>(http => limiters.Get(http, User(http) ?? "anonymous", limit));

    private sealed record Reference(string Name, string[] Answers);

    /// <summary>The two calls that an application changes.</summary>
    private sealed record Limiters(bool AreOurs)
    {
        public RateLimitPartition<TKey> Get<TKey>(HttpContext http, TKey key, int limit)
        {
            FixedWindowRateLimiterOptions options = new() { PermitLimit = limit, Window = s_day };
            return AreOurs
                ? NodeGroupsRateLimitPartition.GetFixedWindowLimiter(http, key, _ => options)
                : RateLimitPartition.GetFixedWindowLimiter(key, _ => options);
        }

        public RateLimiterOptions Add(RateLimiterOptions options, string name, int limit)
        {
            return AreOurs ? options.AddNodeGroupsFixedWindowLimiter(name, Configure) : options.AddFixedWindowLimiter(name, Configure);

            void Configure(FixedWindowRateLimiterOptions window) => (window.PermitLimit, window.Window) = (limit, s_day);
        }
    }
}
