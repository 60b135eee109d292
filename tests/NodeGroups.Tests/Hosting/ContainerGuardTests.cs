using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using static NodeGroups.Tests.Programs;

namespace NodeGroups.Tests;

/// <summary>A container's node before its start, after a failed one, and after its end.</summary>
internal sealed class ContainerGuardTests
{
    [Test]
    public void Missing_argument_should_be_named()
    {
        IServiceCollection none = null!;
        ServiceCollection services = [];
        Action[] calls =
        [
            () => none.AddNodeGroups(Section()),
            () => none.AddNodeGroups(static (_, _) => { }),
            () => ((IServiceProvider)null!).StartNodeAsync(),
            () => services.AddNodeGroups((IConfiguration)null!),
            () => services.AddNodeGroups((Action<NodeOptions>)null!),
            () => services.AddNodeGroups((Action<IServiceProvider, NodeOptions>)null!),
        ];

        Assert.That(
            calls.Select(call => Assert.Throws<ArgumentNullException>(call)!.ParamName),
            Is.EqualTo(["services", "services", "services", "configuration", "configure", "configure"]));
    }

    [Test]
    public async Task Node_should_be_live_before_its_start_and_ready_after_it()
    {
        await using ServiceProvider services = Build(static _ => { });

        Assert.That(
            services.GetRequiredService<INode>().GetHealth(),
            Is.EqualTo(new NodeHealth(IsReady: false, IsLive: true, IsAlone: false, "The node has not started.")));

        await services.StartNodeAsync();
        Assert.That(services.GetRequiredService<INode>().GetHealth().IsReady);
    }

    [Test]
    public async Task Waiting_for_the_start_should_end_with_it_and_not_cause_it()
    {
        await using ServiceProvider services = Build(static _ => { });
        INode node = services.GetRequiredService<INode>();

        Task started = node.WhenStartedAsync();
        Assert.That(started.IsCompleted || node.GetHealth().IsReady, Is.False);

        await services.StartNodeAsync();
        await started;
        Assert.That(node.All.View.Members, Has.Count.EqualTo(1));
    }

    [Test]
    public async Task Waiting_for_the_start_should_fail_when_the_container_is_disposed()
    {
        ServiceProvider services = Build(static _ => { });
        Task started = services.GetRequiredService<INode>().WhenStartedAsync();

        await services.DisposeAsync();

        await Assert.ThatAsync(() => started, Throws.TypeOf<ObjectDisposedException>());
    }

    [Test]
    public async Task Handler_should_find_the_node_while_it_waits_for_members()
    {
        InMemoryNetwork network = new();
        await using Node seed = await Node.StartAsync(new NodeOptions { TransportFactory = network });
        await using ServiceProvider services = Build(options =>
        {
            options.TransportFactory = network;
            options.Seeds.Add(seed.Address);
            options.MinimumMembers = 3;
        });
        Task<INode> starting = services.StartNodeAsync();

        await seed.All.WaitForMembersAsync(2);

        Assert.That(services.GetRequiredService<NodeStarter>().Current, Is.Not.Null);
        Assert.That(starting.IsCompleted, Is.False);
    }

    [Test]
    public async Task Node_of_a_failed_start_should_not_be_handed_out()
    {
        await using ServiceProvider services = Build(static options =>
        {
            options.Seeds.Add(new NodeAddress("nowhere", 1));
            options.JoinTimeout = TimeSpan.FromMilliseconds(50);
        });

        Assert.ThrowsAsync<JoinFailedException>(() => services.StartNodeAsync());

        Assert.That(services.GetRequiredService<NodeStarter>().Current, Is.Null);
    }

    [Test]
    public async Task Node_should_not_start_after_its_container_has_ended()
    {
        ServiceProvider services = Build(static _ => { });
        NodeStarter starter = services.GetRequiredService<NodeStarter>();
        await services.DisposeAsync();

        Assert.ThrowsAsync<ObjectDisposedException>(() => starter.StartAsync());
        Assert.That(starter.Current, Is.Null);
    }

    [Test]
    public async Task End_of_the_container_should_wait_until_a_joining_node_has_stopped()
    {
        ServiceProvider services = Build(static options =>
        {
            options.Seeds.Add(new NodeAddress("nowhere", 1));
            options.JoinTimeout = TimeSpan.FromHours(1);
        });
        NodeStarter starter = services.GetRequiredService<NodeStarter>();
        Task<INode> starting = starter.StartAsync();

        await services.DisposeAsync();

        Assert.That(starter.Current, Is.Null);
        Assert.That(() => starting, Throws.Exception);
    }

    private static ServiceProvider Build(Action<NodeOptions> configure) => new ServiceCollection()
        .AddNodeGroups(static options => options.TransportFactory = new InMemoryNetwork())
        .AddNodeGroups(configure)
        .BuildServiceProvider();
}
