using Microsoft.AspNetCore.SignalR;

namespace NodeGroups.SignalR.Tests.Twins;

/// <summary>Instances with our line, on a network in memory.</summary>
internal sealed class NodeGroupsDeployment(int instances) : Deployment(instances)
{
    private readonly InMemoryNetwork _network = new();

    public override async Task StartAsync()
    {
        await base.StartAsync();
        for (int i = 0; i < Hosts.Count; i++)
        {
            await Get<INode>(i).All.WaitForMembersAsync(Hosts.Count);
        }
    }

    public override async Task SendMarkersAsync(int step, IEnumerable<int> callers, PipeClient[] clients)
    {
        // Every other instance must deny that it has this connection, and does so after the caller's earlier messages.
        await Task.WhenAll(callers.Select(caller => HubOf(caller).Groups.RemoveFromGroupAsync("absent", "any")));
        await base.SendMarkersAsync(step, callers, clients);
    }

    protected override void AddBackplane(ISignalRServerBuilder signalR)
    {
        NodeAddress? seed = Hosts.Count > 0 ? Get<INode>(0).Address : null;
        signalR.AddNodeGroups().Services.AddNodeGroups(options =>
        {
            options.Listen = new NodeAddress("memory", 0);
            options.TransportFactory = _network;

            // An overloaded machine must not look like a failed instance.
            options.Membership = options.Membership with
            {
                ProbeInterval = TimeSpan.FromMinutes(2),
                ProbeTimeout = TimeSpan.FromMinutes(1),
            };
            if (seed is { } address)
            {
                options.Seeds.Add(address);
            }
        });
    }
}
