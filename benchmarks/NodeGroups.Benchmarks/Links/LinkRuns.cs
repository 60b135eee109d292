using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Benchmarks.Carriers;
using NodeGroups.Harness;
using NodeGroups.Testing;

namespace NodeGroups.Benchmarks.Links;

/// <summary>Runs a case among real processes, or in the test cluster.</summary>
internal static class LinkRuns
{
    private const string ResultMarker = "result: ";

    public static async Task<LinkResult> RunRealAsync(LinkCase given, CancellationToken cancellationToken)
    {
        using HostNetwork network =
            given.HasTwoSites ? HostNetwork.CreateTwoSites(given.Nodes, given.Upload) : HostNetwork.Create(given.Nodes);
        for (int host = 0; host < given.Nodes && !given.HasTwoSites; host++)
        {
            network.LimitUpload(host, given.Upload);
        }

        return await Party.RunInProcessesAsync(
            given.Nodes,
            new ParticipantSetup(given.Carrier, ClusterSecurity.CreateKey()) { HasZones = given.HasZones },
            network,
            party => given.MeasureAsync(party, TimeProvider.System),
            cancellationToken);
    }

    public static async Task<LinkResult> RunVirtualAsync(LinkCase given, int seed, CancellationToken cancellationToken)
    {
        // The scenario runs in another process, from which only its transcript returns.
        TestRun run = await TestCluster.RunAsync(seed, given, RunScenarioAsync, cancellationToken);
        string line = run.Transcript.Last(static one => one.Contains(ResultMarker, StringComparison.Ordinal));
        return JsonSerializer.Deserialize<LinkResult>(line.Split(ResultMarker)[1])!;
    }

    private static async Task RunScenarioAsync(TestCluster cluster, LinkCase given)
    {
        cluster.Latency = given.RoundTrip / 2;
        for (int i = 0; i < given.Nodes; i++)
        {
            string site = given.HasTwoSites && 2 * i >= given.Nodes ? "far" : "near";
            TestHost host = await cluster.StartAsync(
                $"node{i}",
                builder => builder.Services.AddNodeGroups(options => options.Zone = given.HasZones ? site : null),
                new TestHostSetup { Zone = site });
            host.UploadLimit = given.HasTwoSites ? null : given.Upload;
        }

        cluster.LinkBetween("near", "far").Limit = given.Upload;

        Party party = new(
            cluster.Hosts.Select(host => Participant.OnNode(host.Node, given.Carrier, cluster.Clock)),
            () => cluster.Pause(cluster.Hosts[^1], cluster.TimeLimit));
        cluster.Log(ResultMarker + JsonSerializer.Serialize(await given.MeasureAsync(party, cluster.Clock)));
    }
}
