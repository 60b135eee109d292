using System.CommandLine;
using NodeGroups.Benchmarks.Backplanes;
using NodeGroups.Benchmarks.Carriers;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Links;

/// <summary>Narrows the link between two sites of real processes while a stream fills it, as the case <c>narrows</c> of the
/// campaign <c>flow</c> does in virtual time.</summary>
internal static class NarrowingCommand
{
    private const int Megabit = 125_000;
    private const int MessageBytes = 20_000;

    private static readonly TimeSpan s_rest = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_wideTime = TimeSpan.FromSeconds(4);

    private static readonly Option<int> s_nodes =
        Declare.Number("--nodes", "The number of nodes. The smaller half of them is at the other site.", 5, 3, 16);

    private static readonly Option<int> s_megabits =
        Declare.Number("--megabits", "The link before it narrows to 1 Mbit/s.", 100, 1, 1000);

    private static readonly Option<double> s_seconds =
        Declare.Positive("--seconds", "How long the stream continues after that.", 30, 120);

    public static Command Create()
    {
        Command command = new(
            "narrowing",
            "Narrows the link between two sites during a stream, and fails if a message is lost. Needs Linux, root and iproute2.")
        {
            s_nodes, s_megabits, s_seconds,
        };
        command.SetInterruptibleAction(static (arguments, token) => RunAsync(arguments, token).GetAwaiter().GetResult());
        return command;
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        int nodes = arguments.GetValue(s_nodes);
        Series series = new(MessageBytes, long.MaxValue, s_wideTime + TimeSpan.FromSeconds(arguments.GetValue(s_seconds)));
        using HostNetwork network = HostNetwork.CreateTwoSites(nodes, (long)arguments.GetValue(s_megabits) * Megabit);
        Passage stream = await Party.RunInProcessesAsync(
            nodes,
            new ParticipantSetup(CarrierKind.Auto, ClusterSecurity.CreateKey()),
            network,
            party => CarryAsync(party, network, series, cancellationToken),
            cancellationToken);
        Console.WriteLine(
            $"All {stream.Count:N0} messages have arrived in order, "
            + $"the last {(stream.Time - series.Time).TotalSeconds:N1} s after the end of the stream. "
            + $"The longest GossipAsync took {stream.LongestWait.TotalSeconds:N1} s.");
        return 0;
    }

    private static async Task<Passage> CarryAsync(Party party, HostNetwork network, Series series, CancellationToken cancellationToken)
    {
        await party.OpenAsync();
        await Task.Delay(s_rest, cancellationToken);
        Task<Passage> stream = party.CarryAsync(series);
        await Task.Delay(s_wideTime, cancellationToken);
        network.LimitSites(Megabit);
        return await stream;
    }
}
