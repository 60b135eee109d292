using System.CommandLine;
using NodeGroups.Harness;
using Tally = NodeGroups.Trials.SessionUsers.Tally;

namespace NodeGroups.Trials;

/// <summary>The trial <c>sick</c>: sessions beside a sick instance, with our cache and with Microsoft's for
/// Redis.</summary>
internal static class SickCommand
{
    private static readonly Option<string> s_program = Declare.Text(
        "--program",
        "The path of SessionApp.dll. 'dotnet build -c Release tests/Hosts/SessionApp' writes it to "
        + "artifacts/bin/SessionApp/release.",
        isRequired: true);

    private static readonly Option<string> s_redis =
        Declare.Text("--redis", "The address of a Redis server for this trial, as HOST:PORT.", isRequired: true);

    private static readonly Option<double> s_seconds =
        Declare.Positive("--seconds", "The time of each sickness. Starvation lasts five times as long.", 18, 600);

    private static readonly Option<string> s_out = Declare.Text("--out", "A folder for the log of each process.");

    private static readonly Option<bool> s_exhaust = Declare.Flag(
        "--exhaust",
        "Also exhausts the heap of the sick instance. That instance then has the workstation garbage collector.");

    private static readonly (string Name, Func<SickRun, Task> RunAsync, bool IsSick)[] s_phases =
    [
        ("cold", run => run.StayWellAsync(), false),
        ("well", run => run.StayWellAsync(), false),
        ("starved", run => run.StarveAsync(), true),
        ("throttled", run => run.ThrottleAsync(), true),
        ("out of memory", run => run.ExhaustMemoryAsync(), true),
    ];

    public static Experiment Command { get; } = new(
        "sick",
        "Counts in sessions on three processes, while one is starved, throttled, and out of memory.",
        [s_program, s_redis, s_seconds, s_exhaust, s_out],
        RunAsync)
    {
        Details = """
            Three further processes do the same with Redis at the same time. It needs Linux or macOS. The exit code is
            1 if a count goes back, a removed key stays, a process ends, or a healthy instance fails a request. It is
            also 1 if the healthy instances' median answer during a sickness is slower than with Redis.
            """,
    };

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        string program = Path.GetFullPath(arguments.GetRequiredValue(s_program));
        if (!File.Exists(program))
        {
            throw new UsageException($"{s_program.Name}: there is no file {program}.");
        }

        TimeSpan phase = TimeSpan.FromSeconds(arguments.GetValue(s_seconds));
        using EarlyEnd end = new(TimeSpan.FromMinutes(3) + ((s_phases.Length + SickRun.PhasesOfStarvation) * phase));

        // The server garbage collector of .NET 10 can crash when the heap is exhausted, which would end the last phase.
        bool exhausts = arguments.GetValue(s_exhaust);
        string redis = arguments.GetRequiredValue(s_redis);
        await using SessionFarm ours = new("NodeGroups", program, redis: null) { IsLastOnWorkstationGc = exhausts };
        await using SessionFarm theirs = new("Redis", program, redis) { IsLastOnWorkstationGc = exhausts };
        List<string> problems = [];
        try
        {
            await Task.WhenAll(ours.StartAsync(end.Token), theirs.StartAsync(end.Token));
            using SickRun ourRun = new(ours, phase, end.Token);
            using SickRun theirRun = new(theirs, phase, end.Token);
            (List<Tally[]> tallies, string? removal) = await RunPhasesAsync([ourRun, theirRun], exhausts, error, end.Token);
            Print(tallies, [ours.Name, theirs.Name], output);
            problems.AddRange(FindProblems(tallies));
            problems.AddRange(removal is null ? [] : [removal]);
        }
        catch (Exception exception)
            when (exception is RecipeFailedException or OperationCanceledException or HttpRequestException)
        {
            problems.Add($"The trial ended early: {exception.Message}");
        }

        problems.AddRange(ours.Instances.Where(one => one.HasCrashed).Select(one => one.DescribeCrash()));
        if (arguments.GetValue(s_out) is { } folder)
        {
            Directory.CreateDirectory(folder);
            foreach (RecipeInstance one in ours.Instances.Concat(theirs.Instances))
            {
                await File.WriteAllLinesAsync(Path.Combine(folder, $"{one.Name}.log"), one.Log);
            }
        }

        problems.ForEach(output.WriteLine);
        output.WriteLine($"{problems.Count} problems.");
        return problems.Count == 0 ? 0 : 1;
    }

    /// <summary>Runs both farms side by side, so that whatever else the machine does slows both.</summary>
    private static async Task<(List<Tally[]> Tallies, string? Removal)> RunPhasesAsync(
        SickRun[] runs, bool exhausts, TextWriter error, CancellationToken end)
    {
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(end);
        Task counting = Task.WhenAll(runs.Select(run => run.Users.RunAsync(over.Token)));
        try
        {
            List<Tally[]> tallies = [];
            foreach ((string name, Func<SickRun, Task> runAsync, _) in exhausts ? s_phases : s_phases[..^1])
            {
                error.WriteLine(name);
                tallies.Add([.. runs.Select(run => run.Users.BeginTally())]);
                await Task.WhenAll(runs.Select(runAsync));
            }

            return (tallies, exhausts ? await runs[0].CheckRemovalAsync() : null);
        }
        finally
        {
            await over.CancelAsync();
            await counting;
        }
    }

    private static void Print(List<Tally[]> tallies, string[] caches, TextWriter output)
    {
        output.WriteLine("The times are those of the healthy instances, in milliseconds.");
        output.WriteLine(
            "| One instance is | Cache | Counts | Gone back | Refused by it | By others | Median | 90 % | Slowest |");
        output.WriteLine("| --- | --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: |");
        foreach ((string phase, Tally[] pair) in s_phases.Select(one => one.Name).Zip(tallies))
        {
            foreach ((string cache, Tally one) in caches.Zip(pair))
            {
                output.WriteLine(
                    $"| {phase} | {cache} | {one.Confirmed} | {one.GoneBack} | {one.CountFailed(ofHealthy: false)} "
                    + $"| {one.CountFailed(ofHealthy: true)} | {one.GetMilliseconds(0.5):0.00} "
                    + $"| {one.GetMilliseconds(0.9):0.0} | {one.GetMilliseconds(1):0} |");
            }
        }
    }

    private static IEnumerable<string> FindProblems(List<Tally[]> tallies)
    {
        foreach (((string phase, _, bool isSick), Tally[] pair) in s_phases.Zip(tallies))
        {
            (Tally ours, Tally theirs) = (pair[0], pair[1]);
            if (ours.GoneBack > 0)
            {
                yield return $"{phase}: {ours.GoneBack} of {ours.Confirmed} counts went back.";
            }

            if (ours.CountFailed(ofHealthy: true) is > 0 and int failed)
            {
                yield return $"{phase}: the healthy instances failed {failed} requests.";
            }

            if (isSick && ours.GetMilliseconds(0.5) > theirs.GetMilliseconds(0.5))
            {
                yield return $"{phase}: the healthy instances answered more slowly than with Redis.";
            }

            if (isSick && theirs.Confirmed == 0)
            {
                yield return $"{phase}: no request has worked with Redis, so there is nothing to compare with.";
            }
        }
    }
}
