using System.Globalization;
using NodeGroups.Experiments;

namespace NodeGroups.Benchmarks.Peers;

/// <summary>What the comparison measures.</summary>
internal sealed record PeerPlan
{
    public const string Help = """
        Usage: NodeGroups.Benchmarks peers [options]

        peers: compares NodeGroups with plain sockets and other libraries, in this process, over TCP on
        loopback. Each system takes turns with the sockets. Its ratio is the median of the rounds, with the range of
        their middle half. p50 and p99 are the time of one message or call in a quiet system, and how many times that
        of the sockets it is. Bytes and processor time are for one delivery or call, on all nodes together.

          --nodes N,N...      sizes of the groups (default 10), or none
          --callers N,N...    calls at a time (default 1,64), or none
          --bytes B           size of a message or argument, 1 to 65536 (default 64)
          --publishers one|all   who publishes (default one)
          --only NAME,...     broadcast, auto, push, ring, plumtree, tree (readers use await foreach);
                              broadcast-in-place, auto-in-place (ReadInPlaceAsync); NetMQ, DotNext; calls, gRPC
          --rounds R          rounds (default 7)
          --seconds S         time for each system in a round (default 0.2)
          --warm-up S         the most seconds for a system to get its code compiled for speed (default 30)
        """;

    public int Nodes { get; init; }

    public int Bytes { get; private init; } = 64;

    public int Publishers { get; init; } = 1;

    public int Rounds { get; private init; }

    public TimeSpan Time { get; private init; }

    public TimeSpan WarmUp { get; private init; }

    public IReadOnlyList<int> Sizes { get; private init; } = [10];

    public IReadOnlyList<int> Callers { get; private init; } = [1, 64];

    public bool AllPublish { get; private init; }

    public IReadOnlyList<string> Only { get; private init; } = [];

    /// <summary>Reads the command line.</summary>
    /// <param name="args">The arguments.</param>
    /// <param name="names">The names of the systems.</param>
    /// <exception cref="UsageException">It is not valid.</exception>
    public static PeerPlan Parse(ReadOnlySpan<string> args, string[] names)
    {
        Arguments arguments = Arguments.Parse(args);
        PeerPlan plan = new()
        {
            Sizes = TakeNumbers(arguments, "--nodes", [10], 2, 200),
            Callers = TakeNumbers(arguments, "--callers", [1, 64], 1, 10_000),
            Bytes = arguments.Take("--bytes", 64, 1, 65_536),
            AllPublish = arguments.TakeName("--publishers", "one", ["one", "all"]) == "all",
            Only = [.. (arguments.Take("--only")?.Split(',') ?? []).Select(text => FindName(text, names))],
            Rounds = arguments.Take("--rounds", 7, 1, 100),
            Time = TakeSeconds(arguments, "--seconds", 0.2),
            WarmUp = TakeSeconds(arguments, "--warm-up", 30),
        };
        arguments.End();
        return plan;
    }

    private static TimeSpan TakeSeconds(Arguments arguments, string name, double defaultSeconds) =>
        arguments.Take(name, defaultSeconds) is > 0 and <= 600 and double seconds
            ? TimeSpan.FromSeconds(seconds)
            : throw new UsageException($"{name} is a number above 0, up to 600.");

    private static string FindName(string text, string[] names) =>
        Array.Find(names, name => name.Equals(text.Trim(), StringComparison.OrdinalIgnoreCase))
        ?? throw new UsageException($"--only: '{text}' is none of {string.Join(", ", names)}.");

    private static int[] TakeNumbers(Arguments arguments, string name, int[] defaults, int minimum, int maximum) =>
        arguments.Take(name) switch
        {
            null => defaults,
            "none" => [],
            string text =>
            [
                .. text.Split(',').Select(part =>
                    int.TryParse(part, CultureInfo.InvariantCulture, out int number)
                        && number >= minimum && number <= maximum
                        ? number
                        : throw new UsageException($"{name}: '{part}' is not a number from {minimum} to {maximum}.")),
            ],
        };
}
