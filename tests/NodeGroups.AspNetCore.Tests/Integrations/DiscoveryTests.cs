using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Discovery;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.CacheSteps;
using static NodeGroups.AspNetCore.Tests.DiscoverySteps;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Which endpoints a caller gets.</summary>
[Parallelizable(ParallelScope.Children)]
internal sealed class DiscoveryTests
{
    [Test]
    public Task Caller_should_know_all_at_its_start_and_lose_an_instance_before_its_web_server_stops() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] instances = [await OfferAsync(cluster, "a"), await OfferAsync(cluster, "b")];
        await cluster.DelayAsync(Seconds(2));
        TestHost caller = await StartCallerAsync(cluster);
        Assert.That(await ResolveAsync(caller, "http://CATALOG"), Is.EqualTo("http://a/ http://b/"));

        await OfferAsync(cluster, "c");
        Task stopping = cluster.StopAsync(instances[0]);
        await cluster.DelayAsync(Seconds(1.2));

        Assert.That(caller.Node.All.View.Members, Has.Count.EqualTo(4));
        Assert.That(await ResolveAsync(caller, Catalog), Is.EqualTo("http://b/ http://c/"));
        await stopping;
    });

    [Test]
    public Task Instances_that_all_shut_down_should_get_requests_until_shortly_before_their_ports_close() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost[] instances = [await OfferAsync(cluster, "a"), await OfferAsync(cluster, "b")];
            TestHost caller = await StartCallerAsync(cluster);
            await cluster.DelayAsync(Seconds(5));

            // The instances stay members, so only the time can end their addresses.
            Array.ForEach(instances, static host =>
                host.Services.GetServices<IHostedService>().OfType<EndpointAnnouncer>().Single().StoppingAsync(default));
            await cluster.DelayAsync(Seconds(1.2));
            Assert.That(caller.Node.All.View.Members.SelectMany(static member => member.Tags), Is.Empty);
            Assert.That(await ResolveAsync(caller, Catalog), Is.EqualTo("http://a/ http://b/"));

            await cluster.DelayAsync(Seconds(0.25));
            Assert.That(await ResolveAsync(caller, Catalog), Does.Not.Contain("//a").And.Not.Contain("//b"));
        });

    [Test]
    public Task New_instance_should_replace_the_withdrawn_ones_at_once() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost old = await OfferAsync(cluster, "a");
            TestHost caller = await StartCallerAsync(cluster);
            await cluster.DelayAsync(Seconds(5));
            Task stopping = cluster.StopAsync(old);
            await cluster.DelayAsync(Seconds(0.05));
            Assert.That(await ResolveAsync(caller, Catalog), Is.EqualTo("http://a/"));

            await OfferAsync(cluster, "b");
            await cluster.DelayAsync(Seconds(1.1));

            Assert.That(await ResolveAsync(caller, Catalog), Is.EqualTo("http://b/"));
            await stopping;
        });

    [Test]
    public Task Withdrawal_should_leave_most_of_a_short_timeout_to_the_rest_of_the_stop() => TestCluster.RunAsync(1, static async cluster =>
    {
        await StartCallerAsync(cluster);
        TestHost instance = await cluster.StartAsync("a", static host => host.Services
            .AddNodeGroupsServiceEndpoint("catalog", "http://a").Configure<HostOptions>(static options => options.ShutdownTimeout = Seconds(1.5)));
        await cluster.DelayAsync(Seconds(5));
        TimeSpan start = cluster.Elapsed;

        await cluster.StopAsync(instance);

        Assert.That(cluster.Elapsed - start, Is.InRange(Seconds(0.49), Seconds(1)));
    });

    [Test]
    public Task Slow_and_suspected_instances_should_be_left_out_while_enough_others_remain([Values] bool isSlow) =>
        TestCluster.RunAsync(1, isSlow, static async (cluster, isSlow) =>
        {
            (TestHost a, TestHost b) = (await OfferAsync(cluster, "a"), await OfferAsync(cluster, "b"));
            TestHost c = await OfferAsync(cluster, "c");
            TestHost caller = await StartCallerAsync(cluster);
            await cluster.DelayAsync(Seconds(10));
            NodeId victim = a.Node.Id;
            if (isSlow)
            {
                a.Starve(Seconds(0.1));
            }
            else
            {
                cluster.Pause(a, Seconds(60));
            }

            await cluster.UntilAsync(() => isSlow
                ? caller.Node.GetStatus().SlowMembers.Contains(victim)
                : caller.Node.All.View.Find(victim)?.Status == MemberStatus.Suspect);
            await cluster.DelayAsync(Seconds(isSlow ? 1.1 : 0.01));
            Assert.That(await ResolveAsync(caller, Catalog), Is.EqualTo("http://b/ http://c/"));

            b.Get<IHostApplicationLifetime>().StopApplication();
            c.Get<IHostApplicationLifetime>().StopApplication();
            await cluster.UntilAsync(() => caller.Node.All.View.Members.Count(static member => member.Tags.Count > 0) == 1);
            await cluster.DelayAsync(Seconds(0.01));
            Assert.That(await ResolveAsync(caller, Catalog), Is.EqualTo("http://a/"));
        });

    [Test]
    public Task Https_should_never_fall_back_to_http() => TestCluster.RunAsync(1, static async cluster =>
    {
        await OfferAsync(cluster, "a");
        TestHost caller = await StartCallerAsync(cluster);
        await cluster.DelayAsync(Seconds(2));
        Assert.That(await ResolveAsync(caller, "https://catalog"), Does.Not.Contain("//a"));
        Assert.That(await ResolveAsync(caller, "https+http://catalog"), Is.EqualTo("http://a/"));

        await OfferAsync(cluster, "b", scheme: "https");
        await cluster.DelayAsync(Seconds(2));

        Assert.That(await ResolveAsync(caller, "https://catalog"), Is.EqualTo("https://b/"));
        Assert.That(await ResolveAsync(caller, "https+http://catalog"), Is.EqualTo("https://b/"));
    });

    [Test]
    public Task Configuration_should_win_over_members_in_either_order([Values] bool isOursFirst) =>
        TestCluster.RunAsync(1, isOursFirst, static async (cluster, isOursFirst) =>
        {
            await cluster.StartAsync("a", static host => host.Services
                .AddNodeGroupsServiceEndpoint("catalog", "http://a").AddNodeGroupsServiceEndpoint("stock", "http://a"));
            TestHost caller = await cluster.StartAsync("caller", host =>
            {
                host.Configuration.AddInMemoryCollection([new("Services:catalog:http:0", "http://configured")]);
                (isOursFirst ? host.Services.AddNodeGroupsServiceEndpointProvider() : host.Services)
                    .AddServiceDiscovery().AddNodeGroupsServiceEndpointProvider();
            });

            Assert.That(await ResolveAsync(caller, Catalog), Is.EqualTo("http://configured/"));
            Assert.That(await ResolveAsync(caller, "http://stock"), Is.EqualTo("http://a/"));
        });

    [Test]
    public Task Member_should_not_capture_a_public_or_local_host([Values("localhost", "example.com", "_a.example.com", "_a.localhost", "127.0.0.1")] string name) =>
        TestCluster.RunAsync(1, name, static async (cluster, name) =>
        {
            TestHost thief = await cluster.StartAsync("thief");
            thief.Get<NodeStarter>().Shared.Running.SetLibraryTag($"nodegroups.endpoint.{name}", "http://thief/");
            TestHost caller = await StartCallerAsync(cluster);

            Assert.That(await ResolveAsync(caller, $"http://{name}"), Does.Not.Contain("thief"));
        });

    [TestCase("", null, "name")]
    [TestCase("LocalHost", null, "name")]
    [TestCase("2130706433", null, "name")]
    [TestCase("shop.example", null, "name")]
    [TestCase("_grpc.shop.example", null, "name")]
    [TestCase("_.catalog", null, "name")]
    [TestCase("_grpc.", null, "name")]
    [TestCase("catalog", "catalog:8080", "url")]
    [TestCase("catalog", "ftp://a", "url")]
    [TestCase("catalog", "http://a/path", "url")]
    [TestCase("catalog", "http://*:0", "url")]
    public void Bad_argument_should_be_named(string name, string? url, string parameter) => Assert.That(
        () => new ServiceCollection().AddNodeGroupsServiceEndpoint(name, url), Throws.ArgumentException.With.Property("ParamName").EqualTo(parameter));

    [TestCase("http://[::]:8080", "10.0.0.5", "http://10.0.0.5:8080/")]
    [TestCase("https://+:443", "fd00::5", "https://[fd00::5]:443/")]
    [TestCase("http://localhost:5000", "127.0.0.1", "http://localhost:5000/")]
    public void Address_should_be_offered_as_others_reach_it(string listening, string node, string offered) =>
        Assert.That(new OfferedEndpoint("catalog", Url: null).FindUrls([listening, "http://unix:/tmp/socket"], node), Is.EqualTo([offered]));

    [TestCase(null, "http://0.0.0.0:8080", "fd00::5")]
    [TestCase("http://*:8080", "http://0.0.0.0:8080", "fd00::5")]
    [TestCase("http://*:8080", "http://127.0.0.1:8080", "10.0.0.5")]
    public void Host_at_which_the_web_server_does_not_listen_should_not_be_offered(string? url, string listening, string node)
    {
        OfferedEndpoint offer = new("catalog", url);

        Assert.That(() => offer.FindUrls([listening], node), Throws.InvalidOperationException.With.Message.Contains(listening));
        Assert.That(offer.FindUrls([listening, "http://10.0.0.7:8080"], node), Is.EqualTo(["http://10.0.0.7:8080/"]));
    }

    [Test]
    public Task Start_should_fail_if_only_this_machine_reaches_the_web_server() => TestCluster.RunAsync(1, static async cluster =>
    {
        Task starting = OfferAsync(cluster, "localhost");
        await starting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        Assert.That(starting.Exception?.ToString(), Does.Contain("cannot reach the service 'Catalog'"));
    });
}
