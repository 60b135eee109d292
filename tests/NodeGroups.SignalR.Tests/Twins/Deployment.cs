using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.SignalR.Tests.Twins;

/// <summary>The instances of an application. This class runs SignalR alone, and subclasses add a backplane.</summary>
internal class Deployment(int instances = 1) : IAsyncDisposable
{
    /// <summary>Gets whether a client receives the overlapping messages of one caller in their order.</summary>
    public virtual bool KeepsOrder => true;

    protected List<IHost> Hosts { get; } = [];

    public virtual async Task StartAsync()
    {
        for (int i = 0; i < instances; i++)
        {
            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
            AddBackplane(builder.Services.AddSignalR(RemoveLimits).AddMessagePackProtocol());
            Hosts.Add(builder.Build());
            await Hosts[i].StartAsync();
        }
    }

    /// <summary>Returns false for a call that both twins must leave out. Our backplane has none.</summary>
    public virtual bool IsComparable(Call call, SequenceRun run) => true;

    public int InstanceOf(int caller) => caller % instances;

    public IHubContext<TwinHub> HubOf(int caller) => Get<IHubContext<TwinHub>>(caller);

    public async Task<PipeClient> ConnectAsync(Connect connect)
    {
        PipeClient client = new(connect, Get<HubConnectionHandler<TwinHub>>(connect.Caller));
        await client.ReadStepAsync(step: 0, markers: 1);
        return client;
    }

    /// <summary>Sends the clients markers that cannot overtake what the callers have sent. So a test knows without a
    /// clock that a message has not come.</summary>
    public virtual async Task SendMarkersAsync(int step, IEnumerable<int> callers, PipeClient[] clients)
    {
        foreach (PipeClient client in clients)
        {
            await SendMarkerAsync(HubOf(client.Connect.Caller).Clients.Client(client.Connect.ConnectionId), step);
        }
    }

    public virtual int CountMarkers(PipeClient client) => 1;

    public virtual async ValueTask DisposeAsync()
    {
        foreach (IHost host in Hosts)
        {
            await host.StopAsync();
            host.Dispose();
        }
    }

    protected static Task SendMarkerAsync(IClientProxy clients, int step) =>
        clients.SendAsync(PipeClient.Marker, 0, step, null);

    protected virtual void AddBackplane(ISignalRServerBuilder signalR)
    {
    }

    protected T Get<T>(int caller)
        where T : notnull => Hosts[InstanceOf(caller)].Services.GetRequiredService<T>();

    private static void RemoveLimits(HubOptions options)
    {
        options.MaximumReceiveMessageSize = null;
        options.HandshakeTimeout = TimeSpan.FromHours(1);
    }
}
