using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using NodeGroups.Harness;
using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>The campaign <c>sick</c>, and its ladder: what the healthy instances get at each degree of a sickness.</summary>
internal static class SickCommand
{
    private const double MostMilliseconds = 50;
    private const double MostFailed = 1.0 / 200;
    private const double LeastStream = 0.4;
    private const double LeastStreamBesideThinUpload = 0.35;
    private const double MostStartSeconds = 15;
    private const double MostStopSeconds = 10;

    /// <summary>A connection holds 2 MiB. With a longer delay, it carries less than the stream has to get.</summary>
    private const double LongestDelayOfStream = 1.7;

    private static readonly Sickness?[] s_rows =
    [
        null,
        .. new[] { 0.06, 0.2, 0.9, 1.7, 4, 12 }.Select(static delay => new Sickness(SicknessKind.Lag, delay)),
        .. new[] { 0.06, 0.2, 0.9, 1.7, 4, 12 }.Select(static delay => new Sickness(SicknessKind.Starvation, delay)),
        .. new[] { 0.3, 1.2, 5 }.Select(static pause => new Sickness(SicknessKind.Pauses, pause, Respite: pause)),
        .. new[] { 200_000, 20_000, 2_000, 200 }.Select(static bytes => new Sickness(SicknessKind.ThinUpload, bytes)),
    ];

    public static Command Create()
    {
        Option<bool> links = Declare.Flag(
            "--links", "Makes links sick instead of instances: busy groups fill thin and shared ones, while members join.");
        Option<bool> large = Declare.Flag("--large-links", "Like --links, but with large messages that fill the memory for them.");
        Command command = FaultsCommand.Create(
            "sick",
            "Deploys the application of deployments while instances are slow.",
            Selections.Sick,
            arguments => (arguments.GetValue(large), arguments.GetValue(links)) switch
            {
                (true, _) => FullLinkScenario.RunLargeAsync,
                (_, true) => FullLinkScenario.RunAsync,
                _ => null,
            });
        command.Add(links);
        command.Add(large);
        Option<bool> ladder = Declare.Flag(
            "--ladder", "Runs no seeds, but measures the healthy instances at each degree, and fails if they miss an aim.");
        command.Add(ladder);
        var campaign = (System.CommandLine.Invocation.SynchronousCommandLineAction)command.Action!;
        command.SetAction(arguments =>
            arguments.GetValue(ladder) ? ClimbAsync().GetAwaiter().GetResult() : campaign.Invoke(arguments));
        return command;
    }

    private static async Task<int> ClimbAsync()
    {
        IReadOnlyList<TestRun> runs =
            await TestCluster.RunManyAsync(Enumerable.Range(1, s_rows.Length), s_rows, LadderScenario.RunAsync);
        Console.WriteLine(
            "| The fourth instance | Message | `CallAnyAsync` | Write of a value | Write to the cache | Stream "
            + "| Failed | Lost | Start | Stop |");
        Console.WriteLine("| --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: |");
        int missed = 0;
        foreach ((Sickness? sickness, TestRun run) in s_rows.Zip(runs))
        {
            string line = run.Transcript.Last(static line => line.Contains(LadderScenario.ResultMark, StringComparison.Ordinal));
            Rung rung = JsonSerializer.Deserialize<Rung>(line.Split(LadderScenario.ResultMark)[1])!;
            (string Text, bool IsMissed)[] cells = Judge(sickness, rung);
            missed += cells.Count(static cell => cell.IsMissed);
            IEnumerable<string> texts = cells.Select(static cell => cell.IsMissed ? $"**{cell.Text}**" : cell.Text);
            Console.WriteLine($"| {sickness?.ToString() ?? "is well"} | {string.Join(" | ", texts)} |");
        }

        Console.WriteLine();
        Console.WriteLine("Times without a unit are the 90th percentile in milliseconds. The stream has its share of the link.");
        Console.WriteLine(missed == 0 ? "All aims are met." : $"The {missed} bold figures miss their aims.");
        return missed == 0 ? 0 : 1;
    }

    private static (string Text, bool IsMissed)[] Judge(Sickness? sickness, Rung rung)
    {
        bool receivesStream =
            sickness is not { Kind: SicknessKind.Lag or SicknessKind.Starvation, Degree: > LongestDelayOfStream };
        double leastStream = sickness is { Kind: SicknessKind.ThinUpload } ? LeastStreamBesideThinUpload : LeastStream;
        return
        [
            .. rung.Milliseconds.Select(static time => (Format(time, "N0"), time > MostMilliseconds)),
            (Format(rung.StreamShare, "0.00"), receivesStream && rung.StreamShare < leastStream),
            (Format(rung.FailedShare, "0.# %"), rung.FailedShare > MostFailed),
            (Format(rung.LostMessages, "N0"), rung.LostMessages != 0),
            (Format(rung.StartSeconds, "0.0 s"), rung.StartSeconds > MostStartSeconds),
            (Format(rung.StopSeconds, "0.0 s"), rung.StopSeconds > MostStopSeconds),
        ];
    }

    private static string Format(double value, string format) => value.ToString(format, CultureInfo.InvariantCulture);
}
