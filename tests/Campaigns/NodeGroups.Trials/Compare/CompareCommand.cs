using System.CommandLine;
using System.Diagnostics;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>The system test <c>compare</c>, which <c>eng/compare-releases.sh</c> runs.</summary>
internal static class CompareCommand
{
    /// <summary>The scenarios of one process. Each process first spends about ten seconds on compiling.</summary>
    private const int BatchScenarios = 40;

    private static readonly Option<string> s_program =
        Declare.Text("--program", "The path of the candidate's ComparedApp.dll.", isRequired: true);
    private static readonly Option<string> s_from =
        Declare.Text("--from", "The path of the baseline's ComparedApp.dll.", isRequired: true);
    private static readonly Option<int[]> s_seeds =
        Declare.Parsed("--seeds", "The scenarios, as A..B. The default is 1..20.", ParseSeeds);
    private static readonly Option<double> s_minutes =
        Declare.Positive("--minutes", "The time after which no further scenarios start.", 1440, 1440);
    private static readonly Option<string> s_intended =
        Declare.Text("--intended", "The file of the intended differences.");
    private static readonly Option<string> s_repeat =
        Declare.Text("--repeat", "The command that a report names.", "eng/compare-releases.sh");

    public static Experiment Command { get; } = new(
        "compare",
        "Runs generated applications with two versions, and reports what is worse with the candidate.",
        [s_program, s_from, s_seeds, s_minutes, s_intended, s_repeat],
        RunAsync)
    {
        Details = "eng/compare-releases.sh builds both programs and runs this. It exits with 1 if anything is worse.",
    };

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        using EarlyEnd end = new(Timeout.InfiniteTimeSpan);
        Comparison comparison = await CreateComparisonAsync(arguments, end.Token);
        ComparisonReport report = new(output, arguments.GetRequiredValue(s_repeat));
        int[] seeds = arguments.GetValue(s_seeds) is { Length: > 0 } given ? given : ParseSeeds("1..20");
        int batchSize =
            Math.Clamp((seeds.Length + Environment.ProcessorCount - 1) / Environment.ProcessorCount, 1, BatchScenarios);
        Stopwatch time = Stopwatch.StartNew();
        IEnumerable<int[]> batches =
            seeds.Chunk(batchSize).TakeWhile(_ => time.Elapsed.TotalMinutes < arguments.GetValue(s_minutes));
        await Parallel.ForEachAsync(batches, end.Token, async (batch, _) =>
        {
            (List<Finding> findings, RunResult[] broken) = await comparison.RunAsync(batch);
            int done = report.Add(batch.Length, findings, broken);
            await error.WriteLineAsync($"{done} of {seeds.Length} scenarios after {time.Elapsed.TotalSeconds:0} s");
        });
        return report.WriteSummary() ? 0 : 1;
    }

    private static async Task<Comparison> CreateComparisonAsync(ParseResult arguments, CancellationToken end)
    {
        ComparedVersion candidate = new(arguments.GetRequiredValue(s_program));
        ComparedVersion baseline = new(arguments.GetRequiredValue(s_from));
        string[] intended = arguments.GetValue(s_intended) is { } file ? await File.ReadAllLinesAsync(file, end) : [];
        return new Comparison(
            runs => baseline.RunAsync(runs, end),
            runs => candidate.RunAsync(runs, end),
            new IntendedDifferences(intended))
        {
            VariesChoices = arguments.GetValue(s_program) == arguments.GetValue(s_from),
        };
    }

    private static int[] ParseSeeds(string text)
    {
        string[] ends = text.Split("..", 2);
        int first = Declare.ParseNumber("--seeds", ends[0], 1, 50_000_000);
        int last = Declare.ParseNumber("--seeds", ends[^1], first, first + 1_000_000);
        return [.. Enumerable.Range(first, last - first + 1)];
    }
}
