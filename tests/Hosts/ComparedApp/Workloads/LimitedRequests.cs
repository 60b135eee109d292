using System.Threading.RateLimiting;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.ComparedApp;

/// <summary>Each user makes twice as many requests as the rate limit admits.</summary>
internal sealed class LimitedRequests(ScenarioRun run, Load load) : Workload(run, load)
{
    private const int Limit = 5;

    private readonly Dictionary<string, (int Requests, int Admitted)> _users = [];

    public override void Register(IServiceCollection services, Instance instance) =>
        services.AddNodeGroupsRateLimiting();

    public override async Task PerformAsync(Instance instance, int number)
    {
        string user = $"user{number / (2 * Limit)}";
        await using RateLimiter limiter =
            NodeGroupsRateLimitPartition.GetFixedWindowLimiter(instance.Services, user, Limit, TimeSpan.FromHours(1))
                .Factory(user);
        using RateLimitLease lease = await limiter.AcquireAsync();
        (int requests, int admitted) = _users.GetValueOrDefault(user);
        _users[user] = (requests + 1, admitted + (lease.IsAcquired ? 1 : 0));
    }

    public override void Finish()
    {
        Count("missing", _users.Values.Sum(static user => Math.Max(0, Math.Min(user.Requests, Limit) - user.Admitted)));
        Count("stale", _users.Values.Sum(static user => Math.Max(0, user.Admitted - Limit)));
    }
}
