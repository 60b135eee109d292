using System.Text.Json;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace NodeGroups.ComparedApp;

/// <summary>Sends to all clients of a hub. Each instance has one.</summary>
internal sealed class HubMessages(ScenarioRun run, Load load) : Deliveries(run, load)
{
    private static readonly JsonHubProtocol s_protocol = new();

    public override void Register(IServiceCollection services, Instance instance) =>
        services.AddSignalR().AddNodeGroups();

    public override Task OpenAsync(Instance instance) =>
        instance.Get<HubLifetimeManager<Hub>>().OnConnectedAsync(new Client(this, instance));

    protected override Task SendAsync(Instance instance, byte[] payload) => instance.Get<HubLifetimeManager<Hub>>()
        .SendAllAsync("news", [BitConverter.ToInt32(payload), new string('x', payload.Length)]);

    private sealed class Client(HubMessages workload, Instance instance) : HubConnectionContext(
        new DefaultConnectionContext(
            $"{instance.Node.Id}"), new HubConnectionContextOptions(), NullLoggerFactory.Instance)
    {
        public override IHubProtocol Protocol { get; set; } = s_protocol;

        public override ValueTask WriteAsync(
            SerializedHubMessage message, CancellationToken cancellationToken = default)
        {
            using JsonDocument json = JsonDocument.Parse(message.GetSerializedMessage(Protocol)[..^1]);
            workload.OnReceived(
                instance, BitConverter.GetBytes(json.RootElement.GetProperty("arguments")[0].GetInt32()));
            return ValueTask.CompletedTask;
        }
    }
}
