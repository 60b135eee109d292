using System.CommandLine;
using NodeGroups.Benchmarks.Backplanes;
using NodeGroups.Benchmarks.Carriers;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Links;

/// <summary>Compares gossip with a broadcast where each node's upload is limited, or the link between two sites.</summary>
internal static class LinksCommand
{
    private const string Heading = """
                                            all members run                         one is stopped                    warm-up
        nodes      bytes  carrier      single  share  traffic  failed      single  share  traffic   wait  later      cold  streams
                                           ms                  probes          ms                      s  share     share
        """;

    private static readonly Option<NumberList> s_nodes =
        NumberList.CreateOption("--nodes", "The sizes of the group.", [16], 3, 200);

    private static readonly Option<NumberList> s_bytes = NumberList.CreateOption(
        "--bytes", "The sizes of a message.", [1_000, 60_000, 8_000_000], Participant.SmallestMessage, 8_000_000);

    private static readonly Option<double> s_megabits =
        Declare.Number("--megabits", "The upload of each node, or the link between two sites, in Mbit/s.", 25.0, 1, 10_000);

    private static readonly Option<double> s_seconds = Declare.Positive("--seconds", "The time of a stream.", 10, 120);

    private static readonly Option<int> s_warmUp = Declare.Number(
        "--warm-up", "The most streams that warm real processes up; 0 measures them cold.", 15, 0, 1000);

    private static readonly Option<string> s_beside =
        Declare.Choice("--beside", "What to compare Auto with.", ["broadcast", "channel", "nothing"], "broadcast");

    private static readonly Option<bool> s_twoSites = Declare.Flag(
        "--two-sites", "Put half of the nodes at another site, limit only the link to it, and add a row for Auto with zones.");

    private static readonly Option<bool> s_virtual =
        Declare.Flag("--virtual", "Run in the test cluster. Real processes need Linux, root and iproute2.");

    private static readonly Option<double?> s_roundTrip =
        Declare.OptionalNumber("--round-trip", "With --virtual, the round trip in ms; otherwise 1.", 0.01, 1000);

    private static readonly Option<int> s_seed = Declare.Number("--seed", "The seed for --virtual.", 1);
    private static readonly Option<string> s_plot = Declare.Text("--plot", "An SVG file for the gain by group size.");

    public static Command Create()
    {
        Command command = new("links", "Compares gossip with a broadcast on limited links.")
        {
            s_nodes, s_bytes, s_megabits, s_seconds, s_warmUp, s_beside, s_twoSites, s_virtual, s_roundTrip, s_seed, s_plot,
        };
        command.SetInterruptibleAction(static (arguments, token) => RunAsync(arguments, token).GetAwaiter().GetResult());
        return command;
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        Check(arguments);
        Console.WriteLine(Heading);
        Dictionary<LinkCase, double> shares = [];
        foreach (LinkCase given in ListCases(arguments))
        {
            LinkResult result = await (arguments.GetValue(s_virtual)
                ? LinkRuns.RunVirtualAsync(given, arguments.GetValue(s_seed), cancellationToken)
                : LinkRuns.RunRealAsync(given, cancellationToken));
            shares[given] = result.Running.Share;
            Console.WriteLine($"{given.Nodes,5}{given.Bytes,11:N0}  {(given.HasZones ? "Zones" : given.Carrier),-9}"
                + $"{Format(result.Running)}{result.Running.FailedProbes,8}  {Format(result.OneStopped)}"
                + $"{result.Wait,7:N1}{result.LaterShare,7:N3}{Format(result.WarmUp)}");
        }

        Console.WriteLine();
        Console.WriteLine("single: until all have one message. share: what a stream gets of the link.");
        Console.WriteLine("traffic: the bytes sent for that stream, where 1 is a copy for each member.");
        Console.WriteLine("wait: what the first stream after the stop loses, compared with a later one.");
        Console.WriteLine("warm-up: streams until the processes hardly compile any more. cold: the first of them.");
        if (arguments.GetValue(s_plot) is { } file)
        {
            Draw(shares, arguments).Save(file);
        }

        return 0;
    }

    private static void Check(ParseResult arguments)
    {
        if (arguments.GetValue(s_roundTrip) is not null && !arguments.GetValue(s_virtual))
        {
            throw new UsageException("--round-trip needs --virtual.");
        }

        if (arguments.Has(s_warmUp) && arguments.GetValue(s_warmUp) > 0 && arguments.GetValue(s_virtual))
        {
            throw new UsageException("--warm-up is for real processes: compiling takes no virtual time.");
        }

        if (arguments.GetValue(s_plot) is { } file)
        {
            LinePlot.Check(arguments.GetValue(s_beside) == "broadcast" && !arguments.GetValue(s_twoSites)
                ? file
                : throw new UsageException("--plot needs --beside broadcast, and one site."));
        }
    }

    private static IEnumerable<LinkCase> ListCases(ParseResult arguments)
    {
        CarrierKind[] carriers = Enum.TryParse(arguments.GetValue(s_beside), ignoreCase: true, out CarrierKind other)
            ? [CarrierKind.Auto, other]
            : [CarrierKind.Auto];
        bool hasTwoSites = arguments.GetValue(s_twoSites);
        return
            from nodes in arguments.GetRequiredValue(s_nodes).Values
            from bytes in arguments.GetRequiredValue(s_bytes).Values
            from carrier in carriers
            from hasZones in hasTwoSites && carrier == CarrierKind.Auto ? (bool[])[true, false] : [false]
            select new LinkCase(
                nodes,
                carrier,
                bytes,
                (long)(arguments.GetValue(s_megabits) * 1_000_000 / 8),
                TimeSpan.FromMilliseconds(arguments.GetValue(s_roundTrip) ?? 1),
                TimeSpan.FromSeconds(arguments.GetValue(s_seconds)),
                arguments.GetValue(s_virtual) ? 0 : arguments.GetValue(s_warmUp))
            {
                HasTwoSites = hasTwoSites,
                HasZones = hasZones,
            };
    }

    private static string Format(LinkFigures figures) =>
        $"{figures.SingleMilliseconds,10:N1}{figures.Share,7:N3}{figures.Traffic,9:N2}";

    private static string Format(LinkWarmUp? warmUp)
    {
        if (warmUp is null)
        {
            return $"{"-",10}{0,9}";
        }

        return $"{warmUp.ColdShare,10:N3}{warmUp.Streams,9}{(warmUp.HasSettled ? "" : ", still compiling")}";
    }

    private static LinePlot Draw(Dictionary<LinkCase, double> shares, ParseResult arguments)
    {
        LinePlot plot = new()
        {
            Title = "Gossip compared with a broadcast",
            Note = (arguments.GetValue(s_virtual) ? "nodes in virtual time" : "real processes with a cluster key")
                + $", each with an upload of {arguments.GetValue(s_megabits)} Mbit/s",
            X = new PlotAxis("members"),
            Y = new PlotAxis("throughput ratio") { Minimum = 0 },
        };
        foreach (IGrouping<int, LinkCase> line in
            shares.Keys.Where(static one => one.Carrier == CarrierKind.Auto).GroupBy(static one => one.Bytes))
        {
            plot.Add(
                $"{line.Key:N0} bytes",
                line.Select(one =>
                    ((double)one.Nodes, shares[one] / shares[one with { Carrier = CarrierKind.Broadcast }])));
        }

        return plot;
    }
}
