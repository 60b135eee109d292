using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Testing.Tests;

/// <summary>A test must not reach the real cluster of its application.</summary>
internal sealed class OverriddenOptionsTests
{
    [Test]
    public Task Test_cluster_should_win_over_the_options_pattern([Values] bool isPostConfigure) =>
        TestCluster.RunAsync(1, isPostConfigure, static async (cluster, isPostConfigure) =>
        {
            await cluster.StartAsync("first", configure: null);

            TestHost second = await cluster.StartAsync("second", host => _ = isPostConfigure
                ? host.Services.PostConfigure<NodeOptions>(UseProduction)
                : host.Services.Configure<NodeOptions>(UseProduction));

            Assert.That(
                second.Node.All.View.Members.Select(static one => one.Name), Is.EquivalentTo(["first", "second"]));
            Assert.That(second.Node.Address, Is.EqualTo(second.Address));
            Assert.That(second.Node.GetStatus().ApplicationVersion, Is.EqualTo("7"));
        });

    private static void UseProduction(NodeOptions options)
    {
        options.Name = "production";
        options.ApplicationVersion = "7";
        options.TransportFactory = new InMemoryNetwork();
        options.Listen = NodeAddress.Parse("192.0.2.2:7400");
        options.Seeds.Add(NodeAddress.Parse("192.0.2.1:7400"));
    }
}
