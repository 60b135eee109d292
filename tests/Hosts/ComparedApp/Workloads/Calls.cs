using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Owners;

namespace NodeGroups.ComparedApp;

internal class Calls(ScenarioRun run, Load load) : Workload(run, load)
{
    private const int SmallBytes = 100;

    private readonly RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> _method = RpcMethod.CreateBytes(load.Name);

    /// <summary>Gets the work of the called handler. If a handler makes the calls, that one works instead.</summary>
    public override double OwnSeconds => Load.Origin == Origin.Request ? Load.Work : 0;

    protected int ArgumentBytes => Load.HasLargeReply ? SmallBytes : Load.Bytes;

    protected int ReplyBytes => Load.HasLargeReply ? Load.Bytes : SmallBytes;

    public override void Register(IServiceCollection services, Instance instance) =>
        services.AddNodeGroupsHandler(
            _method, async (TimeProvider clock, ReadOnlyMemory<byte> _, CancellationToken cancellationToken) =>
            {
                await Task.Delay(TimeSpan.FromSeconds(OwnSeconds), clock, cancellationToken);
                return (ReadOnlyMemory<byte>)new byte[ReplyBytes];
            });

    public override bool HasImpairedTarget(int number) =>
        Load.Operation is Operation.Call or Operation.Callback && Run.Scenario.IsImpaired(FindTarget(number));

    public override async Task PerformAsync(Instance instance, int number)
    {
        ReadOnlyMemory<byte> argument = new byte[ArgumentBytes];
        IGroup group = instance.FindGroup(Load.Group);
        switch (Load.Operation)
        {
            case Operation.Call:
                await instance.Node.CallAsync(Instance.AddressOf(FindTarget(number)), _method, argument);
                break;
            case Operation.CallAny:
                await group.CallAnyAsync(_method, argument);
                break;
            case Operation.CallOwner:
                await instance.Node.CallOwnerAsync(Load.Group, $"key{number}", _method, argument);
                break;
            default:
                GroupReply<ReadOnlyMemory<byte>> replies = await group.CallAllAsync(_method, argument);
                Count("failed-outcomes", replies.Count - replies.RepliedCount);

                // A live group may rightly drop a member sooner.
                Count("absent-outcomes", Load.Group == "defined" ? Run.Scenario.InGroups - replies.Count : 0);
                break;
        }
    }
}

internal sealed class Callbacks(ScenarioRun run, Load load) : Calls(run, load)
{
    private readonly Dictionary<int, RemoteCallback<string, string>> _callbacks = [];

    public override Task OpenAsync(Instance instance)
    {
        _callbacks[instance.Member] = instance.Node.CreateCallback<string, string>(async (_, _, _) =>
        {
            await instance.DelayAsync(OwnSeconds);
            return new string('x', ReplyBytes);
        });
        return Task.CompletedTask;
    }

    public override async Task PerformAsync(Instance instance, int number) =>
        await instance.Node.InvokeAsync(_callbacks[FindTarget(number)], new string('x', ArgumentBytes));
}
