using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.CacheSteps;
using static NodeGroups.AspNetCore.Tests.DiscoverySteps;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Which ports of a web server belong to which name.</summary>
[Parallelizable(ParallelScope.Children)]
internal sealed class OfferedPortTests
{
    [Test]
    public Task Port_with_a_name_should_leave_the_default_offer([Values("_grpc.catalog", "catalog-grpc")] string name) =>
        TestCluster.RunAsync(1, name, static async (cluster, name) =>
        {
            TestHost caller = await StartAsync(cluster, name, "http://*:8081");

            Assert.That(await FindPortsAsync(caller, Catalog), Is.EqualTo([8080]));
            Assert.That(await FindPortsAsync(caller, $"http://{name}"), Is.EqualTo([8081]));
            Assert.That(cluster.FindEvents(EventIds.SeveralPorts, EventIds.ForeignPort), Is.Empty);
        });

    [Test]
    public Task Only_port_of_a_scheme_should_serve_both_names() => TestCluster.RunAsync(1, static async cluster =>
    {
        string longest = "_grpc.".PadRight(63, 'x');
        TestHost caller = await StartAsync(cluster, longest, "https://*:8443");

        Assert.That(await FindPortsAsync(caller, "https://catalog"), Is.EqualTo([8443]));
        Assert.That(await FindPortsAsync(caller, $"https://{longest}"), Is.EqualTo([8443]));
    });

    [Test]
    public Task Doubtful_ports_should_be_logged() => TestCluster.RunAsync(1, static async cluster =>
    {
        await StartAsync(cluster, "_grpc.catalog", "http://*:9090");

        Assert.That(
            cluster.Transcript,
            Has.One.Match("several ports.*8080.*8081")
                .And.One.Contains("9090, but the web server is not listening on"));
    });

    private static async Task<TestHost> StartAsync(TestCluster cluster, string secondName, string url)
    {
        await cluster.StartAsync("a", host => host.Services.AddSingleton<IServer, ServerWithThreePorts>()
            .AddNodeGroupsServiceEndpoint("catalog").AddNodeGroupsServiceEndpoint(secondName, url));
        await cluster.DelayAsync(Seconds(2));
        return await StartCallerAsync(cluster);
    }

    private static async Task<int[]> FindPortsAsync(TestHost caller, string address) =>
        Array.ConvertAll((await ResolveAsync(caller, address)).Split(' '), static url => new Uri(url).Port);

    private sealed class ServerWithThreePorts : IServer
    {
        public IFeatureCollection Features { get; } = new FeatureCollection
        {
            [typeof(IServerAddressesFeature)] = new ServerAddressesFeature { Addresses = { "http://[::]:8080", "http://[::]:8081", "https://[::]:8443" } },
        };

        public Task StartAsync<TContext>(IHttpApplication<TContext> application, CancellationToken cancellationToken)
            where TContext : notnull => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public void Dispose()
        {
        }
    }
}
