using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Tests;

/// <summary>Handlers given with the options serve from the moment others see the node.</summary>
internal sealed class EarlyHandlerTests
{
    [Test]
    public async Task Handler_of_the_options_should_answer_calls_that_come_while_the_node_joins()
    {
        await using MemoryCluster cluster = new();
        Node caller = await cluster.StartAsync("caller");
        Task<int> first = CallFirstMemberAsync();
        await using ServiceProvider provider = new ServiceCollection()
            .AddNodeGroups((services, options) =>
            {
                NodeOptions shared = cluster.Options("served");
                options.Name = shared.Name;
                options.Listen = shared.Listen;
                options.TransportFactory = shared.TransportFactory;
                options.Seeds.Add(caller.Address);
                options.Handle(Methods.Echo, (value, _, _) =>
                    ValueTask.FromResult(value + services.GetRequiredService<INode>().Name.Length));
            })
            .BuildServiceProvider();
        await provider.StartNodeAsync(cluster.Token);
        Assert.That(await first, Is.EqualTo(1 + "served".Length));

        async Task<int> CallFirstMemberAsync()
        {
            GroupView view = await caller.All.WaitForMembersAsync(2, cluster.Token);
            Member joined = view.Members.Single(member => member.Id != caller.Id);
            return await caller.CallAsync(joined, Methods.Echo, 1, null, cluster.Token);
        }
    }

    [Test]
    public void Second_handler_of_a_method_should_be_refused_at_the_call()
    {
        NodeOptions options = new();
        options.Handle(Methods.Echo, (value, _, _) => ValueTask.FromResult(value));
        Assert.That(
            () => options.Handle(Methods.Echo, (value, _, _) => ValueTask.FromResult(value)),
            Throws.InvalidOperationException.With.Message.Contains(Methods.Echo.Name));
    }
}
