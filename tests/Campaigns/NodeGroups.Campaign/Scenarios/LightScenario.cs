using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>Runs the light application for a time. Every message has to arrive, and no member may fail.</summary>
/// <param name="Hosts">The number of hosts.</param>
/// <param name="Duration">The virtual time.</param>
/// <param name="Loss">The share of frames that are lost.</param>
internal sealed record LightScenario(int Hosts, TimeSpan Duration, double Loss = 0)
{
    public static async Task RunAsync(TestCluster cluster, LightScenario scenario)
    {
        cluster.TimeLimit = scenario.Duration + TimeSpan.FromHours(1);
        LightApplication[] applications = new LightApplication[scenario.Hosts];
        for (int i = 0; i < applications.Length; i++)
        {
            TestHost host = await cluster.StartAsync(
                $"h{i + 1}", static host => host.Services.AddHostedService<LightApplication>());
            applications[i] = host.Get<LightApplication>();
        }

        cluster.Loss = scenario.Loss;
        await cluster.DelayAsync(scenario.Duration);
        Array.ForEach(applications, static one => one.IsQuiet = true);
        long published = applications.Sum(static one => one.Published);
        await cluster.UntilAsync(() => applications.All(one => one.Received == published), TimeSpan.FromMinutes(1));
        if (applications.Sum(static one => one.Failed) is > 0 and long failed)
        {
            throw new InvalidOperationException($"A running member was seen to fail {failed} times.");
        }
    }
}
