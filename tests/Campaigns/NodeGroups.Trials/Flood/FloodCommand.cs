using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>The trial <c>flood</c>: whether a node can join while strangers hold as many connections to its seed
/// node as they can.</summary>
internal static class FloodCommand
{
    private const int Members = 3;
    private const int StrangerHost = Members;
    private const int NewHost = Members + 1;

    /// <summary>Far more than a node needs, also on a busy machine.</summary>
    private const int JoinSecondsLimit = 60;

    /// <summary>How long the start and the join may take together.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private static readonly Option<int> s_addresses =
        Declare.Number("--addresses", "The number of addresses of strangers.", 8, 0, 100);

    private static readonly Option<int> s_seconds =
        Declare.Number("--seconds", "How long the strangers stay.", 10, 3, 60);

    private static readonly Option<int> s_nodes =
        Declare.Number("--nodes", "The number of nodes that join at once from one address.", 1, 1, 1000);

    private static readonly Option<bool> s_json =
        Declare.Flag("--json", "Print one JSON object for each cluster instead of a sentence.");

    public static Experiment Command { get; } = new(
        "flood",
        "Checks that a node can join while strangers hold all the places of a seed node.",
        [s_addresses, s_seconds, s_nodes, s_json],
        RunAsync)
    {
        Details = """
            It starts a cluster of three hosts. Strangers at other addresses take all of the first node's places for
            handshakes: they send nothing, too little, or too slowly, and connect again when they are refused. Meanwhile
            a node joins. All this runs once without and once with a cluster key. The exit code is 1 if the node did not
            join within a minute, or if no stranger held a place meanwhile.

            The hosts are network namespaces, which the trial creates and removes. This needs Linux, iproute2 and
            root.
            """,
    };

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        bool json = arguments.GetValue(s_json);
        int addresses = arguments.GetValue(s_addresses);
        int seconds = arguments.GetValue(s_seconds);
        int nodes = arguments.GetValue(s_nodes);
        bool isGood = true;
        foreach (string? key in (string?[])[null, ClusterSecurity.CreateKey()])
        {
            error.WriteLine(key is null ? "without a key" : "with a key");
            FloodFigures figures = await RunAsync(key, addresses, seconds, nodes);
            output.WriteLine(json ? ResultJson.Write(figures) : Describe(figures));
            isGood &= figures.JoinSeconds <= JoinSecondsLimit
                && (addresses == 0 || Math.Min(figures.HeldBefore, figures.HeldAfter) > 0);
        }

        return isGood ? 0 : 1;
    }

    private static async Task<FloodFigures> RunAsync(string? key, int addresses, int seconds, int nodes)
    {
        using EarlyEnd over = new(Patience + TimeSpan.FromSeconds(seconds));
        using HostNetwork network = HostNetwork.Create(NewHost + 1);
        network.AddAddresses(StrangerHost, Enumerable.Range(NewHost + 1, addresses));
        List<HostProcess> processes = [];
        try
        {
            // The last one shows how long a node takes to join when no stranger is there.
            double quiet = 0;
            for (int host = 0; host < Members; host++)
            {
                quiet = await JoinAsync(host, 1);
            }

            HostProcess seed = processes[0];
            int longest = seconds + (int)Patience.TotalSeconds;
            HostProcess strangers =
                HostProcess.StartStrangers(network, StrangerHost, 0, NewHost + 1, addresses, longest);
            processes.Add(strangers);
            Task leastTime = Task.Delay(TimeSpan.FromSeconds(seconds), over.Token);
            TransportLimits limits = new();
            int places = Math.Min(limits.PendingHandshakes, addresses * limits.PendingHandshakesPerAddress);
            int before = 0;
            while (before < 0.9 * places)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(100), over.Token);
                before = (await strangers.AskAsync(Strangers.Held, 0, over.Token)).Count;
            }

            HostProcess.Line start = await seed.AskAsync(HostNode.Processor, 0, over.Token);
            double join = await JoinAsync(NewHost, nodes);
            int after = (await strangers.AskAsync(Strangers.Held, 0, over.Token)).Count;
            await leastTime;
            HostProcess.Line end = await seed.AskAsync(HostNode.Processor, 0, over.Token);
            int attempts = (await strangers.AskAsync(Strangers.Attempts, 0, over.Token)).Count;
            double passed = Stopwatch.GetElapsedTime(start.Stamp, end.Stamp).TotalMilliseconds;
            return new FloodFigures(
                key is not null, quiet, join, before, after, attempts, (end.Count - start.Count) / passed);
        }
        finally
        {
            await Task.WhenAll(processes.Select(process => process.DisposeAsync().AsTask()));
        }

        async Task<double> JoinAsync(int host, int count)
        {
            HostProcess process = HostProcess.Start(network, host, seed: 0, count, key);
            int members = Math.Min(host, Members) + count;
            processes.Add(process);
            HostProcess.Line joined = await process.WaitForMembersAsync(members, over.Token);
            return Stopwatch.GetElapsedTime(process.Started, joined.Stamp).TotalSeconds;
        }
    }

    private static string Describe(FloodFigures figures) => string.Create(
        CultureInfo.InvariantCulture,
        $"{(figures.IsSecured ? "secured" : "plain")}: joined in {figures.JoinSeconds:0.00} s, without strangers in "
        + $"{figures.QuietSeconds:0.00} s; strangers held {figures.HeldBefore} connections before and "
        + $"{figures.HeldAfter} after it, and opened {figures.Attempts} in all; the seed node used "
        + $"{figures.SeedCores:0.00} of a processor.");
}
