using System.CommandLine;
using System.Text.Json;
using NodeGroups.Harness;
using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>The campaign <c>flow</c>: a scoreboard of flow control and repair, with a limit for each cell.</summary>
internal static class FlowCommand
{
    private const string Description = """
        Measures streams on full, narrowing and broken links, and requests on a LAN whose members freeze or starve. It fails
        if a figure misses its limit. A case that misses one runs two more rounds, and shows the median of the three.
        Losses and deaths count in any round.

        lost    deliveries that never came, or came out of order
        dead    healthy members that were declared dead
        share   what the slowest member has received, as a part of the limited link
        copies  bytes on that link for each byte published
        wait    the longest request or GossipAsync of the load, in seconds
        late    the longest time from the end of a GossipAsync to a delivery
        light   the same for small messages in another group, but from the start of their GossipAsync
        call    the slowest small call, and how many have failed
        frames  the frames of the healthy hosts for each delivery, in the cases with requests
        after   the same in the last ten seconds, long after the incident
        delay   the percentage of deliveries that took over 100 ms, usually from ten seconds after the incident
        """;

    public static Command Create()
    {
        Option<int[]> cases = Declare.Parsed<int[]>(
            "--cases", "Runs only the cases whose names start with one of these, separated by commas.", FindCases);
        Option<int> round = Declare.Number("--round", "Each round has another seed for every case.", 0, 0, 1_000_000);
        Option<int> processes = Declare.Number("--processes", "The processes that run at a time.", 2, 1, 256);
        Command command = new("flow", Description) { cases, round, processes };
        command.SetAction(arguments => RunAsync(
            arguments.GetValue(cases) is { Length: > 0 } chosen ? chosen : FindCases(string.Empty),
            arguments.GetValue(round),
            arguments.GetValue(processes)).GetAwaiter().GetResult());
        return command;
    }

    /// <summary>Returns the score of each case, by its place.</summary>
    public static async Task<Dictionary<int, FlowScore>> MeasureAsync(IEnumerable<int> places, int round)
    {
        // The first seed of a process runs twice, so it is the one that does nothing.
        IReadOnlyList<TestRun> runs = await TestCluster.RunManyAsync(
            [0, .. places.Select(place => FlowScenario.SeedOf(place, round))], FlowScenario.RunAsync);
        return places.Zip(runs.Skip(1).Select(ReadScore)).ToDictionary();
    }

    private static int[] FindCases(string text) => [.. text.Split(',').SelectMany(FindCasesStartingWith).Distinct().Order()];

    private static int[] FindCasesStartingWith(string start)
    {
        string[] names = [.. FlowCase.All.Select(static one => one.Name)];
        int[] places = [.. Enumerable.Range(0, names.Length).Where(place => names[place].StartsWith(start, StringComparison.Ordinal))];
        return places.Length > 0 ? places : throw new UsageException($"--cases: '{start}' starts none of {string.Join(", ", names)}.");
    }

    private static async Task<int> RunAsync(int[] places, int round, int processes)
    {
        Dictionary<string, FlowScore> limits = FlowScore.ReadLimits();
        Dictionary<int, FlowScore> scores = await MeasureAsync(places, round, processes);

        // The longest wait of one seed can be twice that of the next, with the same code.
        int[] doubtful = Array.FindAll(places, place => FindMisses(place).Length > 0);
        Dictionary<int, FlowScore> second = await MeasureAsync(doubtful, round + 1, processes);
        Dictionary<int, FlowScore> third = await MeasureAsync(doubtful, round + 2, processes);
        foreach (int place in doubtful)
        {
            scores[place] = FlowScore.Combine(scores[place], second[place], third[place]);
        }

        Console.WriteLine(FlowScore.Header);
        foreach (int place in places)
        {
            string[] remarks = doubtful.Contains(place) ? ["three rounds", .. FindMisses(place)] : [];
            Console.WriteLine($"{scores[place].Format(FlowCase.All[place].Name)}  {string.Join(", ", remarks)}".TrimEnd());
        }

        int missed = places.Sum(place => FindMisses(place).Length);
        Console.WriteLine(missed == 0 ? "All figures are within their limits." : $"{missed} figures miss their limits.");
        return missed == 0 ? 0 : 1;

        string[] FindMisses(int place) =>
            limits.TryGetValue(FlowCase.All[place].Name, out FlowScore? limit) ? [.. scores[place].FindMisses(limit)] : ["has no limits"];
    }

    private static async Task<Dictionary<int, FlowScore>> MeasureAsync(int[] places, int round, int processes)
    {
        Dictionary<int, FlowScore>[] parts = await Task.WhenAll(
            places.Index().GroupBy(one => one.Index % processes, static one => one.Item).Select(part => MeasureAsync(part, round)));
        return parts.SelectMany(static part => part).ToDictionary();
    }

    private static FlowScore ReadScore(TestRun run)
    {
        string line = run.Transcript.Last(static line => line.Contains(FlowScenario.ResultMark, StringComparison.Ordinal));
        return JsonSerializer.Deserialize<FlowScore>(line.Split(FlowScenario.ResultMark)[1])!;
    }
}
