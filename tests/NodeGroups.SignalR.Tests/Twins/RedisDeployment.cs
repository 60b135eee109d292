using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using StackExchange.Redis;

namespace NodeGroups.SignalR.Tests.Twins;

/// <summary>Three instances with Microsoft's Redis backplane.</summary>
internal sealed class RedisDeployment(string address) : Deployment(Call.Callers)
{
    private readonly string _channelPrefix = $"twins-{Guid.NewGuid():N}:";

    /// <summary>A further client on each instance. Without it, no marker would show that an empty instance has
    /// handled a broadcast, which its next client could then receive.</summary>
    private readonly List<PipeClient> _witnesses = [];

    public override bool KeepsOrder => false;

    public override async Task StartAsync()
    {
        await base.StartAsync();
        for (int i = 0; i < Hosts.Count; i++)
        {
            _witnesses.Add(await ConnectAsync(new Connect($"witness-{i}", null, UsesMessagePack: true) { Caller = i }));
        }
    }

    /// <summary>Leaves out the calls in which Redis has a behaviour of its own.</summary>
    public override bool IsComparable(Call call, SequenceRun run) => call switch
    {
        // It waits 30 seconds for a connection that does not exist.
        ChangeGroup { ConnectionId: { } id, Group: not null } => run.Find(id) is not null,

        // Whether it writes a cancelled message to a local client depends on whether a marker is still being written.
        // For a remote client, a cancelled invocation throws HubException.
        Send { IsCancelled: true, To: Audience.Client } send => run.MayLeave(send),
        Invoke { IsCancelled: true } => false,

        // It publishes a copy for each name, and the server drops a subscriber that is 32 MB behind.
        Send { Payload: Payload.Oversized or Payload.OversizedTogether, List.Length: > 1 } => false,

        // It throws for a missing list, and sends two copies to a receiver that is named twice.
        Send { To: Audience.Clients or Audience.Groups or Audience.Users, List: null } => false,
        Send { To: Audience.Clients or Audience.Users, List: { } names } when names.Distinct().Count() < names.Length =>
            false,

        // It serializes in every protocol even for a list that is empty or local.
        Send { Payload: Payload.OnlyForJson or Payload.OnlyForMessagePack, List: not null } send => run.MayLeave(send),
        _ => true,
    };

    /// <summary>Only each channel of Redis keeps its order, so each gets a marker.</summary>
    public override async Task SendMarkersAsync(int step, IEnumerable<int> callers, PipeClient[] clients)
    {
        IHubClients hub = HubOf(0).Clients;
        IClientProxy[] channels =
        [
            hub.All,
            hub.Clients(clients.Select(static client => client.Connect.ConnectionId)),
            hub.Users(clients.Select(static client => client.Connect.User).OfType<string>().Distinct()),
            .. clients.SelectMany(static client => client.Groups).Distinct().Select(hub.Group),
        ];
        await Task.WhenAll(channels.Select(channel => SendMarkerAsync(channel, step)));
        await Task.WhenAll(_witnesses.Select(witness => witness.ReadStepAsync(step, markers: 1)));
    }

    public override int CountMarkers(PipeClient client) =>
        (string.IsNullOrEmpty(client.Connect.User) ? 2 : 3) + client.Groups.Count;

    public override async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_witnesses.Select(static witness => witness.DisconnectAsync(hasFarewell: false)));
        await base.DisposeAsync();
    }

    protected override void AddBackplane(ISignalRServerBuilder signalR) => signalR.AddStackExchangeRedis(
        $"{address},connectTimeout=60000,syncTimeout=60000,asyncTimeout=60000",
        options => options.Configuration.ChannelPrefix = RedisChannel.Literal(_channelPrefix));
}
