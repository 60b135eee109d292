using System.Threading.RateLimiting;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Campaign;

/// <summary>Limits the requests of users who come and go. No request fails, and none is refused before its user has reached
/// the limit. Without trouble, none is admitted after that.</summary>
internal sealed class RateLimitWorkload(IServiceProvider services) : Workload(services)
{
    private const int Limit = 5;

    /// <summary>After this time, an instance decides alone. See "When something fails" in rate-limits.md. A key that
    /// moves needs several round trips.</summary>
    private static readonly TimeSpan s_ownerTimeout = TimeSpan.FromMilliseconds(250);

    private readonly IServiceProvider _services = services;

    /// <summary>Gets the users of this round. The window outlasts it, but the counts end with the last instance.</summary>
    private List<User> Users => Shop.Share(() =>
    {
        List<User> users = [];
        Ward.CopiesLost += _ => users.Clear();
        return users;
    });

    public static void AddTo(IHostApplicationBuilder host, Shop _) => host.Services.AddNodeGroupsRateLimiting();

    public override async Task ServeAsync()
    {
        if (Users.Count == 0 || Referee.Random.Next(2 * Limit) == 0)
        {
            Users.Add(new User($"user-{Referee.NextNumber()}"));
        }

        User user = Users[^Referee.Random.Next(1, Math.Min(Users.Count, 4) + 1)];
        user.Requests++;
        await using RateLimiter limiter =
            NodeGroupsRateLimitPartition.GetFixedWindowLimiter(_services, user.Key, Limit, TimeSpan.FromHours(1)).Factory(user.Key);
        TimeSpan start = Now;
        bool isRouteLong = Shop.Settings.HasZones && Referee.Cluster.LinkBetween(Fleet.NearZone, Fleet.FarZone).Delay > TimeSpan.Zero;
        using RateLimitLease lease = await limiter.AcquireAsync();
        user.Unanswered += isRouteLong && Now - start >= s_ownerTimeout ? 1 : 0;
        user.Admitted += lease.IsAcquired ? 1 : 0;
        if ((!lease.IsAcquired && user.Requests <= Limit) || (user.Admitted > Limit + user.Unanswered && !Ward.HadTrouble))
        {
            Report($"Of {user.Requests} requests of {user.Key}, {user.Admitted} were admitted.");
        }
    }

    public override Task CheckAllAsync()
    {
        Users.Clear();
        return Task.CompletedTask;
    }

    private sealed class User(string key)
    {
        public string Key => key;

        public int Requests { get; set; }

        public int Admitted { get; set; }

        /// <summary>Gets or sets the requests that were decided without their owner, which was too far away.</summary>
        public int Unanswered { get; set; }
    }
}
