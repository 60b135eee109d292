using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Campaign;

/// <summary>One process of the scenario, with its clients and its channel.</summary>
internal sealed class HubServer(
    INode node,
    HubLifetimeManager<Hub> manager,
    Referee referee,
    GapLog gaps,
    Dictionary<long, HubMessageRecord> messages) : IHostedService
{
    public string Name => node.Name;

    public NodeId Id => node.Id;

    public HubLifetimeManager<Hub> Manager => manager;

    public GapLog Gaps => gaps;

    public NumberChannel Numbers { get; } = new(node, referee);

    public CheckingClient[] Clients { get; private set; } = [];

    public bool IsStopping { get; private set; }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await Numbers.OpenAsync(cancellationToken);
        Clients = [new($"{Id}-1", this, referee, messages), new($"{Id}-2", this, referee, messages)];
        await Task.WhenAll(Clients.Select(manager.OnConnectedAsync));
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        IsStopping = true;
        return Task.CompletedTask;
    }
}
