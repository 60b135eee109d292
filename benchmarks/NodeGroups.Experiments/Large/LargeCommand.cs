using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using NodeGroups.Harness;
using NodeGroups.Protocol;

namespace NodeGroups.Experiments;

/// <summary>
/// The experiment <c>large</c>: large payloads among real nodes over TCP on loopback, all in this process, with small
/// rumors beside them.
/// </summary>
internal static class LargeCommand
{
    private static readonly Option<int> s_nodes = Declare.Number("--nodes", "The number of nodes.", 50, 2, 500);

    private static readonly Option<int> s_payload =
        Declare.Number("--payload", "The bytes of each payload.", 16 * 1024 * 1024, 65_537, 64 * 1024 * 1024);

    private static readonly Option<int> s_rumors =
        Declare.Number("--rumors", "The number of payloads, each from another node.", 3, 1, 1000);

    private static readonly Option<int> s_window = Declare.Number(
        "--window",
        "The number of chunks requested from one peer at a time. The default is the library's.",
        new LargePayloadSettings().ChunksInFlightPerPeer,
        1,
        ProtocolLimits.ChunksPerPull);

    private static readonly Option<bool> s_json =
        Declare.Flag("--json", "Print one JSON object for each payload instead of a table.");

    public static Experiment Command { get; } = new(
        "large",
        "Spreads large payloads among real nodes over TCP.",
        [s_nodes, s_payload, s_rumors, s_window, s_json],
        RunAsync)
    {
        Details = """
            All nodes run in this process, on loopback, and spread small rumors at the same time. Uploads are printed as
            multiples of the payload.
            """,
    };

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        bool json = arguments.GetValue(s_json);
        int nodes = arguments.GetValue(s_nodes);
        int payload = arguments.GetValue(s_payload);
        int rumors = arguments.GetValue(s_rumors);
        int window = arguments.GetValue(s_window);
        error.WriteLine($"starting {nodes} nodes over TCP");
        await using LargeNodes cluster = await LargeNodes.StartAsync(nodes, window);
        if (!json)
        {
            output.WriteLine(
                "rumor   half ms    all ms   origin up   most up   all up   small rumors: p50 ms    max ms   heap MiB");
        }

        for (int i = 0; i < rumors; i++)
        {
            LargeResult result = await cluster.SpreadAsync(i, payload);
            output.WriteLine(json ? ResultJson.Write(result) : Row(i, result));
        }

        if (!json)
        {
            GossipPlan plan = GossipPlan.For(nodes, payload);
            output.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $" plan {"",28}  {1,4:F2} {plan.BusiestNodeSends,9:F2} {plan.PayloadSendsPerNode,8:F2}   ")
                + "if nothing is sent twice");
        }

        using Process self = Process.GetCurrentProcess();
        error.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"largest resident set {self.PeakWorkingSet64 / 1048576.0:F0} MiB, {nodes} nodes with a copy each of "
            + $"{rumors} x {payload / 1048576.0:F1} MiB retained"));
        return 0;
    }

    private static string Row(int rumor, LargeResult result) => string.Create(
        CultureInfo.InvariantCulture,
        $"{rumor,5} {result.HalfMs,9:F0} {result.AllMs,9:F0} {result.OriginUpload,11:F2} {result.MostUpload,9:F2} "
        + $"{result.MeanUpload,8:F2} {result.SmallP50Ms,22:F1} {result.SmallMaxMs,9:F1} {result.HeapMiB,10:F0}");
}
