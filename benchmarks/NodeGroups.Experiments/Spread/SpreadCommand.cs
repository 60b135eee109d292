using System.CommandLine;
using System.Diagnostics;
using NodeGroups.Harness;
using NodeGroups.Simulation;

namespace NodeGroups.Experiments;

/// <summary>The experiment <c>spread</c>.</summary>
internal static class SpreadCommand
{
    private static readonly Option<int> s_threads =
        Declare.Number("--threads", "The number of trials at a time. It does not change the results.", 1, 1, 1024);

    private static readonly Option<string> s_plot =
        Declare.Text("--plot", "Write an SVG image of the coverage over time to this file.");

    private static readonly Option<bool> s_json = Declare.Flag("--json", "Print one JSON object instead of a table.");

    public static Experiment Command { get; } = new(
        "spread",
        "Models a rumor in a group of up to millions of nodes, with any strategy.",
        [.. SpreadArguments.Options, s_threads, s_plot, s_json],
        Run)
    {
        Details = """
            The rumor spreads in synchronous rounds, or in time if you give --latency. plumtree, tree, antientropy and
            auto always run the library's code in time; without --latency, each of their messages takes one round. With
            --latency, push, pull and broadcast are models without repair, and the other strategies run the library's
            code.

            push sends to as many random targets as the fan-out says, and ring to the successors on as many
            pseudo-random rings. With pull and pushpull, every node contacts others in each round. rumor is a push that
            stops after useless contacts. With broadcast, the origin sends to all nodes. docs/strategies.md describes
            the others.

            The default fan-out is 0.999999 for a push that sends once, 4 for ring and tree, log+2 for pushpull in time,
            and 1 for the others; auto plans its own. auto uses a given number for its rings, and a given reliability as
            its target.

            Results cover live nodes. Redundancy is the number of payloads sent for each informed node, less one; it
            includes lost payloads and those sent to dead nodes. A trial is extinct if it informed fewer than 10 % of
            the nodes. Rounds to all cover the trials that informed every node.

            eagerAllReachedShare and eagerCoverageMean come from a second run of the eager phase alone, without
            announcements, requests and digests. They are null for models, antientropy and plumtree, which have no such
            phase.

            predicted is computed for the eager phase. For push forever, pull and pushpull in rounds, it is computed for
            those rounds. For antientropy with --repair no it is computed for rounds of digests, and for plumtree with
            --warmup for a complete tree. Otherwise it is null. Its field rounds is null if the rumor is not expected to
            reach every node.
            """,
    };

    private static int Run(ParseResult arguments, TextWriter output, TextWriter error)
    {
        bool json = arguments.GetValue(s_json);
        string? plot = arguments.GetValue(s_plot);
        int threads = arguments.GetValue(s_threads);
        SpreadRun run = SpreadArguments.Read(arguments);
        if (plot is not null)
        {
            LinePlot.Check(plot);
        }

        Stopwatch watch = Stopwatch.StartNew();
        SpreadResult result = SpreadModel.Run(run.Options, threads, new ProgressLine(run.Options.Trials, error));
        TimeSpan elapsed = watch.Elapsed;
        SpreadResult? eager = run.Eager is not { } phase ? null
            : SpreadModel.Run(phase.Options, threads, new ProgressLine(phase.Options.Trials, error));
        output.WriteLine(json
            ? SpreadReport.Json(run, result, elapsed, eager)
            : SpreadReport.Table(run, result, elapsed, eager));
        if (plot is not null)
        {
            CoveragePlot.Write(plot, run);
            error.WriteLine($"wrote {plot}");
        }

        return 0;
    }
}
