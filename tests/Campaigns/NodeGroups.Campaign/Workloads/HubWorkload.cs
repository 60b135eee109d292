using System.Text.Json;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;

namespace NodeGroups.Campaign;

/// <summary>The hub of an instance, with one client that is in a group.</summary>
internal sealed class HubWorkload(IServiceProvider services, HubLifetimeManager<Hub> manager, WarningLog log) : Workload(services)
{
    private const string Group = "customers";
    private const int DropEvent = 1800;
    private const int GapEvent = 1801;
    private const int SuppressedEvent = 1803;
    private const int UnconfirmedEvent = 1826;

    /// <summary>The warnings that a member has not confirmed this server's first client, which may miss its messages.</summary>
    private readonly List<string> _unconfirmed = [];

    /// <summary>The warnings that this server has dropped messages.</summary>
    private readonly List<string> _drops = [];

    private DeliveryRule Rule => field ??= new DeliveryRule(Shop, Node, "the hub's message");

    public static void AddTo(IHostApplicationBuilder host, Shop _) => host.Services.AddSignalR().AddNodeGroups();

    public override async Task OpenAsync(CancellationToken cancellationToken)
    {
        log.Warned += OnWarned;
        Client client = new($"{Node.Id}", Rule);
        await manager.OnConnectedAsync(client);
        await manager.AddToGroupAsync(client.ConnectionId, Group, cancellationToken);
    }

    public override void Check()
    {
        // A receiver that has outlived the round has to report its gaps itself.
        _drops.RemoveAll(_ => Ward.HasRecovered);
        ExcuseDrops();
        Rule.Check();
    }

    public override void OnKilled(NodeId killed)
    {
        Rule.OnKilled(killed);

        // A hub has no way to tell of what a killed server had not sent yet.
        Rule.OnGap(sender => sender == killed);
    }

    public override Task ServeAsync()
    {
        long number = Referee.NextNumber();
        foreach (HubWorkload receiver in Shop.FindReady<HubWorkload>().Where(one => !one.HasWarnedOf(Node.Id)))
        {
            receiver.Rule.OnSent(Node, number);
        }

        // The last requests of a stopping server reach no receiver that it has abandoned.
        ExcuseDrops();
        object[] arguments = [Node.Id.High, Node.Id.Low, number];
        return Referee.Random.Next(2) == 0
            ? manager.SendAllAsync("news", arguments)
            : manager.SendGroupAsync(Group, "news", arguments);
    }

    private static bool Mentions(string text, NodeId member) =>
        text.Contains($"({member.ToShortString()})@", StringComparison.Ordinal);

    private static bool NamesInHub(string text, NodeId member) => text.Contains("signalr:", StringComparison.Ordinal) && Mentions(text, member);

    private bool HasWarnedOf(NodeId sender) =>
        (Ward.IsLate(sender) || Ward.IsLate(Node.Id)) && _unconfirmed.Exists(text => Mentions(text, sender));

    private void OnWarned(int id, string text)
    {
        if (id == UnconfirmedEvent)
        {
            _unconfirmed.Add(text);
            Rule.OnGap(HasWarnedOf);
        }

        // Among many gaps at once, the log only counts the last ones.
        bool leavesOut = id == SuppressedEvent;
        Rule.OnGap(sender => (id == GapEvent && NamesInHub(text, sender)) || (leavesOut && text.Contains("signalr:", StringComparison.Ordinal)));

        if (id == DropEvent)
        {
            _drops.Add(text);
            ExcuseDrops();
        }
    }

    /// <summary>A sender that stops cannot tell a receiver which it does not reach, so its own warning is the only report.</summary>
    private void ExcuseDrops()
    {
        HubWorkload[] others = Shop.Ready.Contains(Instance) ? [] : Shop.FindReady<HubWorkload>();
        foreach (HubWorkload other in others.Where(one => _drops.Exists(text => NamesInHub(text, one.Node.Id))))
        {
            other.Rule.OnGap(sender => sender == Node.Id && (Ward.IsSick(sender) || Ward.IsSick(other.Node.Id)));
        }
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
