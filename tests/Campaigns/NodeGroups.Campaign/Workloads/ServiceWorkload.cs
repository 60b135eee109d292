using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Campaign;

/// <summary>Activates and removes services. A node runs one instance of each at a time, and without faults all nodes
/// run the same.</summary>
internal sealed class ServiceWorkload(IServiceProvider services) : Workload(services)
{
    private static readonly string[] s_names = ["prices", "stock"];

    /// <summary>The configuration of each instance that runs here.</summary>
    private readonly Dictionary<string, long> _instances = [];

    public static void AddTo(IHostApplicationBuilder host, Shop _) => host.Services.AddNodeGroups(static (services, options) =>
    {
        foreach (string name in s_names)
        {
            options.Services.Add(name, (context, stop) => services.GetRequiredService<ServiceWorkload>().SetUpAsync(context, stop));
        }
    });

    public override Task ServeAsync() => Referee.Random.Next(3) == 0 ? ChangeAsync() : Task.CompletedTask;

    /// <summary>Checks that a change has reached every node when its call returns, and a node that starts afterwards.</summary>
    public override async Task CheckAllAsync()
    {
        // After a cut, members compare their services every 30 seconds.
        await Referee.Cluster.UntilAsync(DoAllAgree, TimeSpan.FromMinutes(1));
        (string name, long configuration, GroupReply<bool> replies) = await ChangeAsync();
        if (!replies.AllReplied || !DoAllAgree() || _instances.GetValueOrDefault(name) != configuration)
        {
            Report($"Without a fault, {name} is not {configuration} everywhere: {string.Join("; ", replies)}");
        }

        GroupReply<long> served = await Instance.Instances.CallAllAsync(MethodOf(name), 0);
        if (!served.All(reply => configuration == 0 ? !reply.HasValue : reply.HasValue && reply.Value == configuration))
        {
            Report($"{name} is {configuration}, but its handlers answer: {string.Join("; ", served)}");
        }

        await Shop.Fleet.RestartOneAsync(checkStart: () => RequireAgreement("A node has started without the group's services."));
    }

    private static RpcMethod<int, long> MethodOf(string service) => RpcMethod.Create<int, long>($"{service}.read");

    private void RequireAgreement(string violation)
    {
        if (!DoAllAgree())
        {
            Report(violation);
        }
    }

    private bool DoAllAgree()
    {
        ServiceWorkload[] running = Shop.FindReady<ServiceWorkload>();
        return running.All(one => s_names.All(
            name => one._instances.GetValueOrDefault(name) == running[0]._instances.GetValueOrDefault(name)));
    }

    /// <summary>Activates a service with a new configuration, or removes it, which is the configuration 0.</summary>
    private async Task<(string Name, long Configuration, GroupReply<bool> Replies)> ChangeAsync()
    {
        string name = Referee.Choose(s_names);
        long configuration = Referee.Random.Next(4) == 0 ? 0 : Referee.NextNumber();
        Referee.Cluster.Log($"{Node.Name} sets the service {name} to {configuration}");
        GroupReply<bool> replies = configuration == 0
            ? await Instance.Instances.RemoveServiceAsync(name)
            : await Instance.Instances.ActivateServiceAsync(name, JsonSerializer.SerializeToElement(configuration));
        return (name, configuration, replies);
    }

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
