using System.Text.Json;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace NodeGroups.Campaign;

/// <summary>The hub of an instance, with one client that is in a group.</summary>
internal sealed class ShopHub(Shop shop, INode node, HubLifetimeManager<Hub> manager, WarningLog log)
{
    private const string Group = "customers";
    private const int GapEvent = 1801;

    public DeliveryRule Rule { get; } = new(shop, node, "the hub's message");

    public async Task ConnectClientAsync()
    {
        log.Warned += (id, text) => Rule.OnGap(sender => id == GapEvent
            && text.Contains("signalr:", StringComparison.Ordinal)
            && text.Contains($"({sender.ToShortString()})@", StringComparison.Ordinal));
        Client client = new($"{node.Id}", Rule);
        await manager.OnConnectedAsync(client);
        await manager.AddToGroupAsync(client.ConnectionId, Group);
    }

    public Task SendAsync()
    {
        long number = shop.Referee.NextNumber();
        shop.Ready.ForEach(instance => instance.Hub.Rule.OnSent(node, number));
        object[] arguments = [node.Id.High, node.Id.Low, number];
        return shop.Referee.Random.Next(2) == 0
            ? manager.SendAllAsync("news", arguments)
            : manager.SendGroupAsync(Group, "news", arguments);
    }

    private sealed class Client(string id, DeliveryRule rule) : HubConnectionContext(
        new DefaultConnectionContext(id), new HubConnectionContextOptions(), NullLoggerFactory.Instance)
    {
        /// <summary>Is shared, because each new protocol reflects on the types of the arguments again.</summary>
        private static readonly JsonHubProtocol s_protocol = new();

        public override IHubProtocol Protocol { get; set; } = s_protocol;

        public override ValueTask WriteAsync(
            SerializedHubMessage message, CancellationToken cancellationToken = default)
        {
            using JsonDocument json = JsonDocument.Parse(message.GetSerializedMessage(Protocol)[..^1]);
            JsonElement arguments = json.RootElement.GetProperty("arguments");
            rule.OnReceived(new NodeId(arguments[0].GetUInt64(), arguments[1].GetUInt64()), arguments[2].GetInt64());
            return ValueTask.CompletedTask;
        }
    }
}
