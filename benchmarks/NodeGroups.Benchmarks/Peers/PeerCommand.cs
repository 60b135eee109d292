using System.CommandLine;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Peers;

/// <summary>Declares the command <c>peers</c>.</summary>
internal static class PeerCommand
{
    private const string Description = """
        Compares NodeGroups with plain sockets and other libraries, in this process, over TCP on loopback.

        Each system takes turns with the sockets. Its ratio is the median of the rounds, with the range of their middle
        half. p50 and p99 are the time of one message or call in a quiet system, and how many times that of the sockets
        it is. Bytes and CPU time are for one delivery or call, on all nodes together.
        """;

    private static readonly Option<NumberList> s_nodes =
        NumberList.CreateOption("--nodes", "The sizes of the groups.", [10], 2, 200);

    private static readonly Option<NumberList> s_callers =
        NumberList.CreateOption("--callers", "The numbers of calls at a time.", [1, 64], 1, 10_000);

    private static readonly Option<int> s_bytes =
        Declare.Number("--bytes", "The size of a message or an argument.", 64, 1, 65_536);

    private static readonly Option<string> s_publishers =
        Declare.Choice("--publishers", "Which nodes publish.", ["one", "all"], "one");

    private static readonly Option<string[]> s_only = Declare.Parsed<string[]>(
        "--only",
        $"Measure only these systems, separated by commas: {string.Join(", ", PeerComparison.Names)}. The readers of "
        + "a strategy use await foreach, or ReadInPlaceAsync if its name ends in -in-place.",
        text => [.. text.Split(',').Select(FindName)]);

    private static readonly Option<int> s_rounds = Declare.Number("--rounds", "The number of rounds.", 7, 1, 100);

    private static readonly Option<double> s_seconds =
        Declare.Positive("--seconds", "The time for each system in a round.", 0.2, 600);

    private static readonly Option<double> s_warmUp =
        Declare.Positive("--warm-up", "The most seconds that a system gets to have its code optimized.", 30, 600);

    public static Command Create()
    {
        Command peers = new("peers", Description)
        {
            s_nodes, s_callers, s_bytes, s_publishers, s_only, s_rounds, s_seconds, s_warmUp,
        };
        peers.SetAction(arguments => PeerComparison.RunAsync(new PeerPlan
        {
            Sizes = arguments.GetRequiredValue(s_nodes).Values,
            Callers = arguments.GetRequiredValue(s_callers).Values,
            Bytes = arguments.GetValue(s_bytes),
            AllPublish = arguments.GetValue(s_publishers) == "all",
            Only = arguments.GetValue(s_only) ?? [],
            Rounds = arguments.GetValue(s_rounds),
            Time = TimeSpan.FromSeconds(arguments.GetValue(s_seconds)),
            WarmUp = TimeSpan.FromSeconds(arguments.GetValue(s_warmUp)),
        }));
        return peers;
    }

    private static string FindName(string text) =>
        PeerComparison.Names.FirstOrDefault(name => name.Equals(text.Trim(), StringComparison.OrdinalIgnoreCase))
        ?? throw new UsageException($"--only: '{text}' is none of {string.Join(", ", PeerComparison.Names)}.");
}
