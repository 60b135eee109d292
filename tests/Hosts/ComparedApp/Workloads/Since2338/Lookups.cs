using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.ServiceDiscovery;

namespace NodeGroups.ComparedApp;

/// <summary>Each instance offers a service. A lookup has to find those that run, and none that has ended, after a
/// second.</summary>
internal sealed class Lookups(ScenarioRun run, Load load) : Workload(run, load)
{
    public override void Register(IServiceCollection services, Instance instance) =>
        services.AddNodeGroupsServiceEndpoint("shop", UrlOf(instance)).AddNodeGroupsServiceEndpointProvider();

    public override async Task PerformAsync(Instance instance, int number)
    {
        ServiceEndpointSource source =
            await instance.Get<ServiceEndpointResolver>().GetEndpointsAsync("http://shop", default);
        HashSet<string> found = [.. source.Endpoints.Select(static one => $"{one.EndPoint}")];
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

    private string UrlOf(Instance instance) => $"http://process{Run.Instances.IndexOf(instance)}/";
}
