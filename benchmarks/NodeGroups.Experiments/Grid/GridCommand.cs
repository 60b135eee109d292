using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using NodeGroups.Harness;
using NodeGroups.Simulation;

namespace NodeGroups.Experiments;

/// <summary>The experiment <c>grid</c>: <c>auto</c> over sizes, losses and crashes, against what is demanded of
/// it.</summary>
internal static class GridCommand
{
    private static readonly int[] Sizes = [2, 5, 10, 30, 100, 300, 1_000, 3_000, 10_000, 30_000, 100_000];
    private static readonly double[] Losses = [0, 0.05, 0.1, 0.25];
    private static readonly double[] Crashes = [0, 0.1, 0.3];

    private static readonly Option<int> s_largest =
        Declare.Number("--largest", "The largest group.", Sizes[^1], Sizes[0], int.MaxValue);

    private static readonly Option<int> s_smallest =
        Declare.Number("--smallest", "The smallest group.", Sizes[0], Sizes[0], Sizes[^1]);

    private static readonly Option<int> s_payload = Declare.Number(
        "--payload",
        "The bytes of the rumor. The default size travels on rings; larger ones use a tree if loss is below 5 %.",
        1_024,
        0,
        65_536);

    private static readonly Option<double> s_effort =
        Declare.Number("--effort", "The factor for the number of trials.", 1, 0.001, 1_000);

    private static readonly Option<bool> s_eager = Declare.Flag("--eager", "Run the eager phase alone.");

    private static readonly Option<int> s_threads =
        Declare.Number("--threads", "The number of trials at a time.", 1, 1, 1_024);

    private static readonly Option<ulong> s_seed = Declare.Seed();

    private static readonly Option<bool> s_json =
        Declare.Flag("--json", "Print one JSON object for each cell instead of a table.");

    public static Experiment Command { get; } = new(
        "grid",
        "Checks the strategy auto over sizes, losses and crashes against its requirements.",
        [s_largest, s_smallest, s_payload, s_effort, s_eager, s_threads, s_seed, s_json],
        Run)
    {
        Details = """
            It runs auto in groups of 2, 5, 10, 30 and so on up to 100000 nodes, with 0, 5, 10 and 25 % loss and with 0,
            10 and 30 % undetected crashes. Latencies are exponential with a mean of 1 ms. With repair, each trial must
            reach all nodes. The eager phase alone must match the computed probability. The exit code is 1 if a trial
            missed a node, if a predicted probability is off by more than 0.02, or if the predicted bytes are off by
            more than 15 %.

            With an effort of 1, each cell runs 300,000 nodes with repair, in 3 to 300 trials. The eager phase runs at
            most 100 million nodes or 20,000 trials, and ends as soon as two standard errors decide whether it is off by
            more than 0.02.
            """,
    };

    /// <returns>1 if a trial missed a node, or a prediction of the eager phase or of the bytes is off.</returns>
    private static int Run(ParseResult arguments, TextWriter output, TextWriter error)
    {
        bool json = arguments.GetValue(s_json);
        int payload = arguments.GetValue(s_payload);
        bool isEager = arguments.GetValue(s_eager);
        int smallest = arguments.GetValue(s_smallest);
        int largest = arguments.GetValue(s_largest);
        int threads = arguments.GetValue(s_threads);
        double effort = arguments.GetValue(s_effort);
        ulong seed = arguments.GetValue(s_seed);
        if (largest < smallest)
        {
            throw new UsageException($"--largest must be at least --smallest, which is {smallest}, not {largest}.");
        }

        Stopwatch watch = Stopwatch.StartNew();
        List<GridCell> cells = [];
        IEnumerable<SpreadOptions> grid = Grid(largest, payload, seed).Where(options => options.Nodes >= smallest);
        foreach (GridCell cell in Cells(grid, new GridEffort(isEager ? 0 : effort, effort, threads)))
        {
            cells.Add(cell);
            SpreadOptions options = cell.Run.Options;
            output.WriteLine(json ? cell.ToJson() : cells.Count == 1 ? $"{GridCell.Head}\n{cell}" : $"{cell}");
            error.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{watch.Elapsed.TotalSeconds,7:0} s  {options.Nodes:N0} nodes, loss {options.Loss}, "
                + $"crash {options.Crash}"));
        }

        int missed = cells.Count(cell => !cell.ReachedAll);
        int off = cells.Count(cell => !cell.IsAsPredicted);
        int dear = cells.Count(cell => cell.BytesOff > GridCell.BytesTolerance);
        error.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{cells.Count} cells: {missed} in which a trial missed a node; {off} in which the prediction is off by "
            + $"more than {EagerShare.Tolerance}, farthest {cells.Max(cell => cell.Eager.Off):0.0000}, "
            + $"{cells.Count(cell => !cell.Eager.IsCertain)} with too few trials to be sure; {dear} in which the bytes "
            + $"of a node are off by more than {GridCell.BytesTolerance:P0}, farthest "
            + $"{cells.Max(cell => cell.BytesOff):P0}."));
        return missed + off + dear == 0 ? 0 : 1;
    }

    private static IEnumerable<GridCell> Cells(IEnumerable<SpreadOptions> grid, GridEffort effort) =>
        grid.Select(options => GridCell.Of(options, effort));

    private static IEnumerable<SpreadOptions> Grid(int largest, int payload, ulong seed) =>
        from nodes in Sizes
        where nodes <= largest
        from loss in Losses
        from crash in Crashes
        select new SpreadOptions
        {
            Nodes = nodes,
            Loss = loss,
            Crash = crash,
            PayloadBytes = payload,
            Latency = SpreadLatency.Exponential,
            Engine = new SpreadEngineOptions { MeanLatency = TimeSpan.FromMilliseconds(1) },
            Seed = seed,
        };
}
