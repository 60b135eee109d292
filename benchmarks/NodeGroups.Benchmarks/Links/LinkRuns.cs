using System.Text.Json;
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
        using HostNetwork network = HostNetwork.Create(given.Nodes);
        for (int host = 0; host < given.Nodes; host++)
        {
            network.LimitUpload(host, given.Upload);
        }

        return await Party.RunInProcessesAsync(
            given.Nodes,
            new ParticipantSetup(given.Carrier, ClusterSecurity.CreateKey()),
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
            TestHost host = await cluster.StartAsync($"node{i}");
            host.UploadLimit = given.Upload;
        }

        Party party = new(
            cluster.Hosts.Select(host => Participant.OnNode(host.Node, given.Carrier, cluster.Clock)),
            () => cluster.Pause(cluster.Hosts[^1], cluster.TimeLimit));
        cluster.Log(ResultMarker + JsonSerializer.Serialize(await given.MeasureAsync(party, cluster.Clock)));
    }
}
