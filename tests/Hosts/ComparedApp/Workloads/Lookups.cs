using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.ServiceDiscovery;

namespace NodeGroups.ComparedApp;

/// <summary>Each instance offers a service. A lookup has to find those that run, and none that has ended, after a
/// second. When a graceful shutdown closes a port, no instance may still send requests there.</summary>
internal sealed class Lookups(ScenarioRun run, Load load) : Workload(run, load)
{
    public override void Register(IServiceCollection services, Instance instance) => services
        .AddNodeGroupsServiceEndpoint("shop", UrlOf(instance))
        .AddNodeGroupsServiceEndpointProvider()
        .AddHostedService(provider => new WebServer(provider, () => CountRequestsToClosedPortAsync(instance)));

    public override async Task PerformAsync(Instance instance, int number)
    {
        HashSet<string> found = await FindUrlsAsync(instance);
        if (!instance.IsImpaired)
        {
            double now = Run.Now;
            Count(
                "missing",
                Run.Instances.Count(
                    one => !one.IsImpaired && one.RunsThroughout(now - 1, now) && !found.Contains(UrlOf(one))));
            Count("stale", Run.Instances.Count(one => one.EndedAt < now - 1 && found.Contains(UrlOf(one))));
        }
    }

    private static async Task<HashSet<string>> FindUrlsAsync(Instance instance)
    {
        ServiceEndpointSource source =
            await instance.Get<ServiceEndpointResolver>().GetEndpointsAsync("http://shop", default);
        return [.. source.Endpoints.Select(static one => $"{one.EndPoint}")];
    }

    /// <summary>Looks at all instances, because the lookups of the load would seldom hit this moment.</summary>
    private async Task CountRequestsToClosedPortAsync(Instance closed)
    {
        foreach (Instance caller in Run.Instances.FindAll(one => one != closed && one.RunsThroughout(Run.Now, Run.Now)))
        {
            HashSet<string> found = await FindUrlsAsync(caller);
            Count("failed", found.Contains(UrlOf(closed)) ? 1 : 0);
        }
    }

    private string UrlOf(Instance instance) => $"http://process{Run.Instances.IndexOf(instance)}/";

    /// <summary>Closes its port at the same step of a shutdown as a web server.</summary>
    /// <remarks>While it runs, it reports its load in a tag. A node announces its tags at most once per second, so the
    /// withdrawal of the address has to wait for its turn.</remarks>
    private sealed class WebServer(IServiceProvider services, Func<Task> onPortClosed) : BackgroundService
    {
        public override async Task StopAsync(CancellationToken cancellationToken)
        {
            await base.StopAsync(cancellationToken);
            await onPortClosed();
        }

        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            INode node = services.GetRequiredService<INode>();
            TimeProvider clock = services.GetRequiredService<TimeProvider>();
            for (int report = 0; !stoppingToken.IsCancellationRequested; report++)
            {
                node.SetTag("load", $"{report}");
                await Task.Delay(TimeSpan.FromSeconds(1), clock, stoppingToken);
            }
        }
    }
}
