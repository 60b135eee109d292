using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.CacheSteps;
using static NodeGroups.AspNetCore.Tests.DiscoverySteps;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Three instances run at 70 % of their capacity, and one is busy for six seconds.</summary>
[Parallelizable(ParallelScope.Children)]
internal sealed class BusyServiceTests
{
    private const int TicksPerSecond = 5;
    private const int CapacityPerTick = 20;
    private const int RequestsPerTick = 42;

    private static readonly RpcMethod<int, int> s_work = RpcMethod.Create<int, int>("work");

    public enum Route
    {
        StaticList,
        Discovery,
        CallOfSelection,
        CallOfAllMembers,
    }

    [Test]
    [Category("Slow")]
    public Task Service_should_be_prompt_30_seconds_after_its_spell([Values] Route route) => TestCluster.RunAsync(1, route, RunSpellAsync);

    [Test]
    [Soak]
    public Task Service_should_be_prompt_with_further_seeds([Values] Route route, [Range(2, 6)] int seed) =>
        TestCluster.RunAsync(seed, route, RunSpellAsync);

    [Test]
    public Task Instance_that_stays_slow_should_be_avoided_again_a_minute_after_an_overload() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] instances = [.. (await StartServiceAsync(cluster)).Values];
        TestHost caller = await StartCallerAsync(cluster);
        instances[0].Starve(Seconds(0.2));
        instances[1].Starve(Seconds(0.2));
        await cluster.DelayAsync(Seconds(20));
        instances[1].Starve(TimeSpan.Zero);
        await cluster.UntilAsync(() => caller.Node.GetStatus().SlowMembers.Count == 1);

        await cluster.DelayAsync(Seconds(55));
        Assert.That(await ResolveAsync(caller, Catalog), Is.EqualTo("http://a/ http://b/ http://c/"));

        await cluster.DelayAsync(Seconds(10));
        Assert.That(await ResolveAsync(caller, Catalog), Is.EqualTo("http://b/ http://c/"));
    });

    private static async Task RunSpellAsync(TestCluster cluster, Route route)
    {
        Dictionary<string, TestHost> instances = await StartServiceAsync(cluster);
        TestHost caller = await StartCallerAsync(cluster);
        await cluster.DelayAsync(Seconds(10));
        List<int> longestQueues = [];
        List<Task> calls = [];
        for (int tick = 0; tick < 80 * TicksPerSecond; tick++)
        {
            string[] urls = route == Route.Discovery ? (await ResolveAsync(caller, Catalog)).Split(' ') : [.. instances.Keys];
            calls.AddRange(Enumerable.Range(0, RequestsPerTick).Select(request => route switch
            {
                Route.CallOfSelection => caller.Node.All.Where("role", "worker").CallAnyAsync(s_work, 1).AsTask(),
                Route.CallOfAllMembers => caller.Node.All.CallAnyAsync(s_work, 1).AsTask(),
                _ => Task.FromResult(instances[urls[request % urls.Length]].Get<Backlog>().Add(1)),
            }));
            await cluster.DelayAsync(Seconds(1.0 / TicksPerSecond));
            foreach (TestHost instance in instances.Values)
            {
                bool isBusy = instance.Name == "a" && tick < 6 * TicksPerSecond;
                int waiting = instance.Get<Backlog>().Add(isBusy ? -CapacityPerTick / 2 : -CapacityPerTick);
                instance.Starve(Seconds((double)waiting / CapacityPerTick / TicksPerSecond));
            }

            longestQueues.Add(instances.Values.Max(static instance => instance.Get<Backlog>().Requests));
        }

        Assert.That(cluster.Transcript, Has.Some.Match(@"a\(.* is slow"));

        // Calls choose at random, so a few of them wait even in a prompt service.
        Assert.That(longestQueues.Skip(36 * TicksPerSecond).Max(), Is.AtMost(route is Route.StaticList or Route.Discovery ? 0 : CapacityPerTick));
        await Task.WhenAll(calls);
    }

    private static async Task<Dictionary<string, TestHost>> StartServiceAsync(TestCluster cluster)
    {
        Dictionary<string, TestHost> instances = [];
        foreach (string name in (string[])["a", "b", "c"])
        {
            string url = $"http://{name}/";
            instances[url] = await cluster.StartAsync(name, host => host.Services.AddNodeGroupsServiceEndpoint("catalog", url)
                .AddSingleton<Backlog>().AddNodeGroupsHandler(s_work, static (Backlog backlog, int requests) => backlog.Add(requests)));
            instances[url].Node.SetTag("role", "worker");

            // Members of other services are prompt, but take none of the load.
            await cluster.StartAsync($"other-{instances.Count}");
        }

        return instances;
    }

    /// <summary>The requests that wait in an instance's thread pool.</summary>
    private sealed class Backlog
    {
        public int Requests { get; private set; }

        public int Add(int requests) => Requests = Math.Max(0, Requests + requests);
    }
}
