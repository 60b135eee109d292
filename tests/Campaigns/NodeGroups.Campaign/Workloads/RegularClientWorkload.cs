using System.Threading.RateLimiting;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Campaign;

/// <summary>Limits clients that stay just below their limit, window after window. No incident lets one of them be refused.</summary>
internal sealed class RegularClientWorkload(IServiceProvider services) : Workload(services)
{
    private const int Limit = 10;
    private const int ClientCount = 3;

    private static readonly TimeSpan s_window = TimeSpan.FromSeconds(20);

    private readonly IServiceProvider _services = services;

    private Client[] Clients => Shop.Share(static () => Enumerable.Range(0, ClientCount).Select(static i => new Client($"regular-{i}")).ToArray());

    /// <summary>Gets the changes of the members, each of which can move a key once.</summary>
    private Dictionary<(NodeId Member, bool HasJoined), Move> Moves =>
        Shop.Share(static () => new Dictionary<(NodeId Member, bool HasJoined), Move>());

    public static void AddTo(IHostApplicationBuilder host, Shop _) => host.Services.AddNodeGroupsRateLimiting();

    public override async Task RunAsync(CancellationToken stopping)
    {
        await foreach (GroupViewChange change in Node.All.WatchAsync(stopping))
        {
            foreach (Member member in change.Joined.Concat(change.Left).Concat(change.Failed))
            {
                Moves.TryAdd((member.Id, change.Current.Contains(member.Id)), new Move(Now, FindLatency()));
            }
        }
    }

    public override Task ServeAsync()
    {
        Client client = Clients[Referee.Random.Next(ClientCount)];
        client.Requests.RemoveAll(request => request.End is { } end && Now - end > s_window + FindLateness(end));
        int burst = Math.Min(Referee.Random.Next(1, Limit / 2), Limit - 1 - client.Requests.Count);
        return Task.WhenAll(Enumerable.Range(0, burst).Select(_ => RequestAsync(client)));
    }

    public override void OnKilled(NodeId killed)
    {
        foreach (Request request in Clients.SelectMany(static client => client.Requests).Where(request => request.Instance == killed))
        {
            request.End ??= Now;
        }
    }

    /// <summary>Returns how late the window of a request may end. See "Rate limits" in integrations.md.</summary>
    private TimeSpan FindLateness(TimeSpan since) =>
        new(Moves.Values.Where(move => move.Time + move.Latency >= since).Sum(static move => move.Latency.Ticks));

    /// <summary>Returns the longest time that a frame takes. The test cluster's latency varies by a quarter.</summary>
    private TimeSpan FindLatency()
    {
        TimeSpan route =
            Shop.Settings.HasZones ? Referee.Cluster.LinkBetween(Fleet.NearZone, Fleet.FarZone).Delay : TimeSpan.Zero;
        return (1.25 * Referee.Cluster.Latency) + route;
    }

    private async Task RequestAsync(Client client)
    {
        Request request = new(Node.Id);
        client.Requests.Add(request);
        await using RateLimiter limiter = NodeGroupsRateLimitPartition.GetFixedWindowLimiter(_services, client.Key, Limit, s_window).Factory(client.Key);
        TimeSpan arrival = Now + FindLatency();
        using RateLimitLease lease = await limiter.AcquireAsync();

        // A window starts when its first request reaches the owner, which can be after the call has timed out.
        request.End = arrival > Now ? arrival : Now;
        if (!lease.IsAcquired)
        {
            Report($"{client.Key} was refused after {client.Requests.Count} requests within {s_window.TotalSeconds} s, with a limit of {Limit}.");
        }
    }

    private sealed record Move(TimeSpan Time, TimeSpan Latency);

    private sealed record Client(string Key)
    {
        /// <summary>Gets the requests that are running, or have ended within the length of a late window.</summary>
        public List<Request> Requests { get; } = [];
    }

    private sealed class Request(NodeId instance)
    {
        public NodeId Instance => instance;

        public TimeSpan? End { get; set; }
    }
}
