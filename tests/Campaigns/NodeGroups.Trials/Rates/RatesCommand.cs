using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>The trial <c>rates</c>: compares the rate of each strategy with that of a release.</summary>
internal static class RatesCommand
{
    /// <summary>Limits the time for a strategy whose streams vary too much for a precise ratio.</summary>
    private const int RoundLimit = 40;

    private static readonly Option<string> s_program = Declare.Text(
        "--program",
        "The path of StreamNodes.dll. 'dotnet build -c Release tests/Hosts/StreamNodes' writes it to artifacts/bin/StreamNodes/release.",
        isRequired: true);

    private static readonly Option<string> s_from =
        Declare.Text("--from", "The path of a StreamNodes.dll that was built against a release.", isRequired: true);

    private static readonly Option<string> s_strategy =
        Declare.Choice("--strategy", "The strategy to compare.", ["all", .. GossipStrategies.Names], "all");

    private static readonly Option<int> s_nodes = Declare.Number("--nodes", "The number of nodes.", 50, 2, 200);
    private static readonly Option<int> s_publishers = Declare.Number("--publishers", "How many of them publish.", 1, 1, 200);
    private static readonly Option<int> s_rounds = Declare.Number("--rounds", "The fewest streams of each version.", 8, 1, 100);
    private static readonly Option<double> s_seconds = Declare.Positive("--seconds", "How long a stream lasts.", 3, 600);

    public static Experiment Command { get; } = new(
        "rates",
        "Compares the rate of each strategy with that of a release.",
        [s_program, s_from, s_strategy, s_nodes, s_publishers, s_rounds, s_seconds],
        RunAsync)
    {
        Details = """
            Each version has its nodes in one process, over TCP on loopback. In turns, each publishes messages of 64 bytes as
            fast as it may. A strategy whose streams vary gets up to 40 of them, until the ratio of the mean rates has a
            standard error of 0.08. Copies, other messages and packets are those of one delivery in today's best stream.
            The exit code is 1 if a message is missing today, or a strategy reaches less than 0.8 of the release's rate.
            """,
    };

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        int nodes = arguments.GetValue(s_nodes);
        int publishers = arguments.GetValue(s_publishers);
        if (publishers > nodes)
        {
            throw new UsageException($"--publishers is at most --nodes, {nodes}.");
        }

        using RunningProgram today = Start(arguments.GetRequiredValue(s_program), nodes);
        using RunningProgram released = Start(arguments.GetRequiredValue(s_from), nodes);
        output.WriteLine("| Strategy | Mean deliveries per second | The release | Ratio | Streams "
            + "| Best stream | Copies | Other messages | Packets |");
        output.WriteLine("| --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: |");
        bool isMet = true;
        string chosen = arguments.GetRequiredValue(s_strategy);
        foreach (string strategy in chosen == "all" ? GossipStrategies.Names : [chosen])
        {
            string load = string.Create(CultureInfo.InvariantCulture, $"{strategy} {publishers} {arguments.GetValue(s_seconds)}");
            isMet &= await CompareAsync(today, released, load, arguments.GetValue(s_rounds), output);
        }

        output.WriteLine(isMet ? "No strategy is slower." : "The bold ratios are too low, or their streams have lost messages.");
        return isMet ? 0 : 1;
    }

    private static RunningProgram Start(string path, int nodes) => File.Exists(path)
        ? new RunningProgram(new ProcessStartInfo("dotnet", [path, nodes.ToString(CultureInfo.InvariantCulture)]))
        : throw new UsageException($"There is no program {path}.");

    private static async Task<bool> CompareAsync(RunningProgram today, RunningProgram released, string load, int rounds, TextWriter output)
    {
        List<StreamFigures> ours = [];
        RateComparison rates = new();
        while (rates.Rounds < rounds || (rates.Rounds < RoundLimit && !rates.IsPrecise))
        {
            ours.Add(await MeasureAsync(today, load));
            rates.Add(ours[^1].Rate, (await MeasureAsync(released, load)).Rate);
        }

        StreamFigures best = ours.MaxBy(static stream => stream.Rate)!;
        bool isMet = !rates.IsSlower && ours.TrueForAll(static stream => stream.Missing == 0);
        string emphasis = isMet ? string.Empty : "**";
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"| `{load.Split(' ')[0]}` | {rates.TodayMean:N0} | {rates.ReleasedMean:N0} "
            + $"| {emphasis}{rates.Ratio:F2}{emphasis} | {rates.Rounds} "
            + $"| {best.Rate:N0} | {best.Payloads:F2} | {best.Controls:F3} | {best.Packets:F3} |"));
        return isMet;
    }

    private static async Task<StreamFigures> MeasureAsync(RunningProgram nodes, string load)
    {
        await nodes.Input.WriteLineAsync(load);
        string line = await nodes.ReadLineAsync() ?? throw new InvalidOperationException($"The nodes have ended in the stream '{load}'.");
        return JsonSerializer.Deserialize<StreamFigures>(line)!;
    }

    /// <summary>What <c>tests/Hosts/StreamNodes</c> prints for a stream.</summary>
    private sealed record StreamFigures(double Rate, long Missing, double Payloads, double Controls, double? Packets);
}
