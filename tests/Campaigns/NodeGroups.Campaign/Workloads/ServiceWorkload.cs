using System.Text.Json;

namespace NodeGroups.Campaign;

/// <summary>Activates and removes services. A node runs one instance of each at a time, and without faults all nodes
/// run the same.</summary>
internal sealed class ServiceWorkload(IServiceProvider services) : Workload(services)
{
    private static readonly string[] s_names = ["prices", "stock"];

    /// <summary>The configuration of each instance that runs here.</summary>
    private readonly Dictionary<string, long> _instances = [];

    /// <summary>Returns whether all nodes run the same services with the same configurations.</summary>
    public static bool Agree(IReadOnlyList<ServiceWorkload> running) => running.All(one => s_names.All(
        name => one._instances.GetValueOrDefault(name) == running[0]._instances.GetValueOrDefault(name)));

    /// <summary>Checks that a change has reached every node when its call returns.</summary>
    public static async Task CheckCalmAsync(Referee referee, IReadOnlyList<ServiceWorkload> running)
    {
        ServiceWorkload changer = referee.Choose(running);
        (string name, long configuration, GroupReply<bool> replies) = await changer.ChangeAsync();
        if (!replies.AllReplied || !running.All(one => one._instances.GetValueOrDefault(name) == configuration))
        {
            changer.Report($"Without a fault, {name} is not {configuration} everywhere: {string.Join("; ", replies)}");
        }

        GroupReply<long> served = await changer.Group.CallAllAsync(MethodOf(name), 0);
        if (!served.All(reply => configuration == 0 ? !reply.HasValue : reply.HasValue && reply.Value == configuration))
        {
            changer.Report($"{name} is {configuration}, but its handlers answer: {string.Join("; ", served)}");
        }
    }

    public override void Register()
    {
        foreach (string name in s_names)
        {
            Node.Catalogue.Offer(name, SetUpAsync);
        }
    }

    /// <summary>Activates a service with a new configuration, or removes it, which is the configuration 0.</summary>
    public async Task<(string Name, long Configuration, GroupReply<bool> Replies)> ChangeAsync()
    {
        string name = Referee.Choose(s_names);
        long configuration = Referee.Random.Next(4) == 0 ? 0 : Referee.NextNumber();
        Referee.Cluster.Log($"{Node.Name} sets the service {name} to {configuration}");
        GroupReply<bool> replies = configuration == 0
            ? await Group.RemoveServiceAsync(name)
            : await Group.ActivateServiceAsync(name, JsonSerializer.SerializeToElement(configuration));
        return (name, configuration, replies);
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;

    private static RpcMethod<int, long> MethodOf(string service) => RpcMethod.Create<int, long>($"{service}.read");

    private async ValueTask SetUpAsync(ServiceContext context, CancellationToken cancellationToken)
    {
        string name = context.Service;
        long configuration = context.ReadConfiguration<long>();
        await Task.Delay(Referee.Draw(0, 0.5), Clock, cancellationToken);
        if (!_instances.TryAdd(name, configuration))
        {
            Report($"The service {name} starts with {configuration} while it still runs with {_instances[name]}.");
        }

        context.Handle(MethodOf(name), (_, _, _) => ValueTask.FromResult(configuration));
        context.OnRemoved(async () =>
        {
            await Task.Delay(Referee.Draw(0, 0.5), Clock, CancellationToken.None);
            _instances.Remove(name);
        });
    }
}
