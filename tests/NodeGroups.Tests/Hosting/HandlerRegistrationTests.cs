using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using NodeGroups.Protocol;

namespace NodeGroups.Tests;

/// <summary>Mistakes in the lines for handlers and subscribers, and those lines without hosted services.</summary>
internal sealed class HandlerRegistrationTests
{
    private static readonly Topic<int> s_numbers = Topic.Create<int>("numbers");

    [TestCase("handler", "The handler of the method 'echo' needs the service Prices, which is not registered.")]
    [TestCase("subscriber", "A subscriber of the topic 'numbers' needs the service Prices, which is not registered.")]
    [TestCase("two",
        "The method 'echo' has two handlers: one that uses the service INode, and one that uses the service Prices.")]
    [TestCase("options",
        "The method 'echo' has two handlers: one in the node's options, and one that uses the service Prices.")]
    [TestCase("no node", "A handler or subscriber needs a node")]
    public void Host_should_not_start_with_a_mistake(string mistake, string message)
    {
        RpcMethod<int, int> echo = RpcMethod.Create<int, int>("echo");
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        IServiceCollection services = mistake == "no node" ? builder.Services : builder.Services.AddNodeGroups(static _ => { });
        _ = mistake switch
        {
            "subscriber" => services.AddNodeGroupsSubscriber(s_numbers, static (Prices _, Rumor<int> _, CancellationToken _) => Task.CompletedTask),
            "two" => services.AddNodeGroupsHandler(echo, static (INode _, int number) => number),
            "options" => services.AddNodeGroups(options => options.Handle(echo, static (number, _, _) => ValueTask.FromResult(number))),
            _ => services,
        };
        if (mistake != "subscriber")
        {
            services.AddNodeGroupsHandler(echo, static (Prices _, int number) => number);
        }

        using IHost host = builder.Build();

        Assert.That(() => host.StartAsync(), Throws.InvalidOperationException.With.Message.StartsWith(message));
    }

    [Test]
    public void Bad_argument_should_be_refused_at_the_call()
    {
        ServiceCollection services = [];

        Assert.That(
            () => services.AddNodeGroupsHandler(RpcMethod.Create<int, int>("nodegroups.ping"), static (Prices _, int number) => number),
            Throws.ArgumentException);
        Assert.That(
            () => services.AddNodeGroupsSubscriber(s_numbers, static (Prices _, Rumor<int> _, CancellationToken _) => Task.CompletedTask, static options => options.Group = default),
            Throws.ArgumentException);
    }

    [Test]
    public async Task Both_should_work_without_hosted_services([Values] bool hasHost)
    {
        await using MemoryCluster cluster = new();
        Node caller = await cluster.StartAsync("caller");
        IGroup orders = await caller.JoinAsync("orders");
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        IServiceCollection services = hasHost ? builder.Services : new ServiceCollection();
        TaskCompletionSource<int> received = new(TaskCreationOptions.RunContinuationsAsynchronously);
        AddNode(services, cluster, caller).AddNodeGroupsSubscriber(
            s_numbers, (Prices _, Rumor<int> number, CancellationToken _) => Task.FromResult(received.TrySetResult(number.Value)), static options => options.Group = "orders");
        services.RemoveAll<IHostedService>();
        using IDisposable owner = hasHost ? builder.Build() : services.BuildServiceProvider();
        await ((owner as IHost)?.StartAsync(cluster.Token) ?? Task.CompletedTask);

        INode node = await ((owner as IHost)?.Services ?? (IServiceProvider)owner).StartNodeAsync(cluster.Token);
        await orders.GossipAsync(s_numbers, 7);

        Assert.That(await caller.CallAsync(node.Address, Methods.Echo, 3), Is.EqualTo(3));
        Assert.That(await received.Task.WaitAsync(cluster.Token), Is.EqualTo(7));
    }

    [Test]
    public async Task Call_during_the_disposal_of_a_container_should_say_that_it_has_not_run()
    {
        await using MemoryCluster cluster = new();
        Node caller = await cluster.StartAsync("caller");
        ServiceProvider services = AddNode(new ServiceCollection(), cluster, caller).AddSingleton<SlowDisposal>().BuildServiceProvider();
        INode node = await services.StartNodeAsync(cluster.Token);
        SlowDisposal slow = services.GetRequiredService<SlowDisposal>();

        Task disposing = services.DisposeAsync().AsTask();
        CallFailedException? failure = Assert.ThrowsAsync<CallFailedException>(() => caller.CallAsync(node.Address, Methods.Echo, 3).AsTask());
        slow.SetResult();
        await disposing;

        Assert.That(failure!.Error.Reason, Is.EqualTo(CallResult.Stopping));
    }

    private static IServiceCollection AddNode(IServiceCollection services, MemoryCluster cluster, Node seed) => services
        .AddScoped<Prices>()
        .AddNodeGroupsHandler(Methods.Echo, static (Prices _, int number) => number)
        .AddNodeGroups(options =>
        {
            options.TransportFactory = cluster.Network;
            options.Seeds.Add(seed.Address);
        });

    private sealed class Prices;

    private sealed class SlowDisposal() : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), IAsyncDisposable
    {
        public ValueTask DisposeAsync() => new(Task);
    }
}
