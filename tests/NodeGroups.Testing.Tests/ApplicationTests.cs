using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Testing.Tests;

/// <summary>Applications run as they are written for production.</summary>
public sealed class ApplicationTests
{
    [Test]
    public Task Hosted_service_should_run_unchanged() => TestCluster.RunAsync(seed: 1, static async cluster =>
    {
        RpcMethod<string, string> greet = RpcMethod.Create<string, string>("greeter.greet");
        TestHost outside = await cluster.StartAsync("outside");
        TestHost hosted = await cluster.StartAsync(
            "hosted", host => host.Services.AddSingleton(greet).AddHostedService<GreeterService>());

        await cluster.UntilAsync(() => outside.Node.All.View.Find(hosted.Node.Id)?.Groups.Contains("greeters") == true);
        string answer = await outside.Node.CallAsync(hosted.Address, greet, "you");
        Assert.That(answer, Is.EqualTo("Hello you, this is hosted."));
    });

    [Test]
    public Task Surroundings_of_production_should_be_replaced() => TestCluster.RunAsync(seed: 1, static async cluster =>
    {
        TestHost one = await cluster.StartAsync("w1", host => host.Services
            .AddSingleton(TimeProvider.System)
            .AddHostedService<Ticker>()
            .AddNodeGroups(options =>
            {
                (options.Name, options.TimeProvider) = ("production", TimeProvider.System);
                (options.Listen, options.Advertise) = (new("127.0.0.1", 1), new("127.0.0.1", 2));
                options.Seeds.Add(new NodeAddress("127.0.0.1", 3));
                options.Security = ClusterSecurity.FromKeyFile("missing.key");
            }));
        TestHost two = await cluster.StartAsync("w2", host =>
        {
            host.Configuration.AddInMemoryCollection(
            [
                new("NodeGroups:Seeds:0", "127.0.0.1:3"),
                new("NodeGroups:Seeds:1", "${SEED}:${PORT}"),
                new("NodeGroups:Listen", "127.0.0.1:1"),
                new("NodeGroups:Security:Key", ClusterSecurity.CreateKey()),
            ]);
            host.Services.AddNodeGroups(host.Configuration.GetSection("NodeGroups"));
        });

        await cluster.UntilAsync(() => one.Get<Ticker>().Ticks == 100);
        Assert.That(two.Sees(), Is.EqualTo(["w1", "w2"]));
        Assert.That((one.Node.Address, two.Node.Address), Is.EqualTo((one.Address, two.Address)));
        Assert.That(cluster.Transcript, Has.None.Contains("127.0.0.1"));
    });

    [Test]
    public Task Options_of_membership_should_apply() => TestCluster.RunAsync(seed: 1, static async cluster =>
    {
        Task<TestHost>[] starts = [cluster.StartAsync("w1", NeedThree), cluster.StartAsync("w2", NeedThree)];
        await cluster.DelayAsync(Seconds(5));
        Assert.That(starts.Where(start => start.IsCompleted), Is.Empty);
        TestHost[] hosts = await Task.WhenAll([.. starts, cluster.StartAsync("w3", NeedThree)]);

        JoinFailedException refused = await Failure.OfAsync<JoinFailedException>(cluster.StartAsync(
            "stranger", host => host.Services.AddNodeGroups(options => options.ClusterId = "other")));
        Assert.That(
            refused.Message,
            Does.Contain("cluster 'default' was expected, but this node has the ClusterId 'other'"));
        Assert.That(hosts[0].Sees(), Is.EqualTo(["w1", "w2", "w3"]));

        static void NeedThree(IHostApplicationBuilder host) =>
            host.Services.AddNodeGroups(options => options.MinimumMembers = 3);
    });
}
