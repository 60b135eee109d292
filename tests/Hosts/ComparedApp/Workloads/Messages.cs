using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.ComparedApp;

internal sealed class Messages(ScenarioRun run, Load load) : Deliveries(run, load)
{
    private static readonly Topic<ReadOnlyMemory<byte>> s_topic = Topic.CreateBytes("messages");

    public override void Register(IServiceCollection services, Instance instance)
    {
        if (Load.HasSubscriber && Run.Scenario.IsIn(Load.Group, instance.Member))
        {
            services.AddNodeGroupsSubscriber<INode, ReadOnlyMemory<byte>>(
                s_topic, ReceiveAsync, options => options.Group = Load.Group);
        }

        Task ReceiveAsync(INode node, Rumor<ReadOnlyMemory<byte>> message, CancellationToken cancellationToken)
        {
            OnReceived(instance, message.Value.Span);
            return Task.CompletedTask;
        }
    }

    public override Task OpenAsync(Instance instance)
    {
        for (int reader = 0; reader < CountReaders(instance, instance) && !Load.HasSubscriber; reader++)
        {
            _ = ReadAsync(instance.FindGroup(Load.Group).Subscribe(s_topic));
        }

        return Task.CompletedTask;

        async Task ReadAsync(ISubscription<ReadOnlyMemory<byte>> subscription)
        {
            await foreach (Rumor<ReadOnlyMemory<byte>> message in subscription)
            {
                OnReceived(instance, message.Value.Span);
            }
        }
    }

    protected override async Task SendAsync(Instance instance, byte[] payload) =>
        await instance.FindGroup(Load.Group).GossipAsync(s_topic, payload);

    protected override int CountReaders(Instance receiver, Instance sender) =>
        receiver.Member == 0 ? Load.Subscriptions : 1;
}

internal sealed class GossipedCalls(ScenarioRun run, Load load) : Deliveries(run, load)
{
    private static readonly RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> s_method =
        RpcMethod.CreateBytes("gossiped");

    public override void Register(IServiceCollection services, Instance instance) =>
        services.AddNodeGroupsHandler(s_method, (INode _, ReadOnlyMemory<byte> argument, CancellationToken _) =>
        {
            OnReceived(instance, argument.Span);
            return Task.FromResult(ReadOnlyMemory<byte>.Empty);
        });

    protected override async Task SendAsync(Instance instance, byte[] payload) =>
        await instance.FindGroup(Load.Group).GossipCallAsync(s_method, payload);
}
