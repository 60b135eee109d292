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

    public static void AddTo(IHostApplicationBuilder host, Shop _) => host.Services.AddNodeGroupsRateLimiting();

    public override Task ServeAsync()
    {
        Client client = Clients[Referee.Random.Next(ClientCount)];
        client.Requests.RemoveAll(request => Now - request.End > s_window);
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

    private async Task RequestAsync(Client client)
    {
        Request request = new(Node.Id);
        client.Requests.Add(request);
        await using RateLimiter limiter = NodeGroupsRateLimitPartition.GetFixedWindowLimiter(_services, client.Key, Limit, s_window).Factory(client.Key);
        using RateLimitLease lease = await limiter.AcquireAsync();
        request.End = Now;
        if (!lease.IsAcquired)
        {
            Report($"{client.Key} was refused after {client.Requests.Count} requests within {s_window.TotalSeconds} s, with a limit of {Limit}.");
        }
    }

    private sealed record Client(string Key)
    {
        /// <summary>Gets the requests that are running, or have ended within the length of a window.</summary>
        public List<Request> Requests { get; } = [];
    }

    private sealed class Request(NodeId instance)
    {
        public NodeId Instance => instance;

        public TimeSpan? End { get; set; }
    }
}
