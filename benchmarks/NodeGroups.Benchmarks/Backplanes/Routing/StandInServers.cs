using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>Servers in this process, with real nodes and backplanes but without Kestrel. Each has one connection,
/// which only counts its messages. The first server sends.</summary>
internal sealed class StandInServers : IDisposable
{
    public const string SenderName = "server0";

    private static readonly object[] s_arguments = [default(LoadMessage).ToString()];

    private readonly List<ServiceProvider> _providers = [];
    private readonly List<HubLifetimeManager<LoadHub>> _managers = [];
    private readonly CancellationToken _cancellation;
    private long _due;
    private long _received;

    public StandInServers(int count, CancellationToken cancellationToken)
    {
        _cancellation = cancellationToken;
        List<INode> nodes = [];
        for (int server = 0; server < count; server++)
        {
            nodes.Add(Start($"server{server}", nodes.FirstOrDefault()));
        }

        // A hub that opens after its node sees all others is known to them.
        Waiting.Reach(() => nodes.Sum(static node => node.All.View.Members.Count), count * count, cancellationToken);
        for (int server = 0; server < count; server++)
        {
            _managers.Add(_providers[server].GetRequiredService<HubLifetimeManager<LoadHub>>());
            _managers[server].OnConnectedAsync(new StandIn(ConnectionOf(server), this)).Finish(cancellationToken);
        }
    }

    public int Count => _managers.Count;

    public void Join(int server, string group) =>
        _managers[server].AddToGroupAsync(ConnectionOf(server), group).Finish(_cancellation);

    public void Leave(int server, string group) =>
        _managers[server].RemoveFromGroupAsync(ConnectionOf(server), group).Finish(_cancellation);

    /// <summary>Sends to a group, which has a known number of members.</summary>
    public void Send(string group, int members)
    {
        _due += members;
        _managers[0].SendGroupAsync(group, LoadHub.Method, s_arguments).Finish(_cancellation);
    }

    /// <summary>Waits until all servers have handled all messages. A broadcast shows that, as it comes last.</summary>
    public void Drain()
    {
        _due += Count;
        _managers[0].SendAllAsync(LoadHub.Method, s_arguments).Finish(_cancellation);
        Waiting.Reach(() => Volatile.Read(ref _received), _due, _cancellation);
    }

    public void Dispose() =>
        Task.WhenAll(_providers.Select(static provider => provider.DisposeAsync().AsTask()))
            .Finish(CancellationToken.None);

    private static string ConnectionOf(int server) => $"connection{server}";

    private INode Start(string name, INode? seed)
    {
        ServiceCollection services = new();
        services.AddLogging().AddMetrics().AddSignalR().AddNodeGroups();
        services.AddNodeGroups(options =>
        {
            options.Name = name;
            if (seed is not null)
            {
                options.Seeds.Add(seed.Address);
            }
        });
        _providers.Add(services.BuildServiceProvider());
        return _providers[^1].StartNodeAsync(_cancellation).Finish(_cancellation);
    }

    private sealed class StandIn(string id, StandInServers owner)
        : HubConnectionContext(new DefaultConnectionContext(id), new(), NullLoggerFactory.Instance)
    {
        public override IHubProtocol Protocol { get; set; } = new JsonHubProtocol();

        public override ValueTask WriteAsync(SerializedHubMessage message, CancellationToken cancellationToken)
        {
            Interlocked.Increment(ref owner._received);
            return ValueTask.CompletedTask;
        }
    }
}
