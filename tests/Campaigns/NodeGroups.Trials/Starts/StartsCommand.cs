using System.Collections.Concurrent;
using System.CommandLine;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>The system test <c>starts</c>: startup refuses mistakes, but neither stops nor delays a healthy
/// cluster.</summary>
/// <param name="program">The current version.</param>
/// <param name="release">The newest release.</param>
/// <param name="logs">The folder for the logs of failed runs; null for none.</param>
/// <param name="cancellationToken">Cancels the trial.</param>
internal sealed class StartsCommand(string program, string release, string? logs, CancellationToken cancellationToken)
{
    /// <summary>The further rounds of a case that seems slower than with the release.</summary>
    private const int ConfirmingRounds = 6;

    /// <summary>How many cases run concurrently while their times count. More would compete for two cores.</summary>
    private const int TimedAtOnce = 2;
    private const int UntimedAtOnce = 12;

    /// <summary>More than two writes to the seeds folder, after which a node could wrongly stop itself.</summary>
    private static readonly TimeSpan s_observation = TimeSpan.FromSeconds(25);

    private static readonly Option<string> s_program =
        Declare.Text("--program", "The path of JobApp.dll.", isRequired: true);

    private static readonly Option<string> s_from =
        Declare.Text("--from", "The path of a JobApp.dll that was built against a release.", isRequired: true);

    private static readonly Option<string> s_cases =
        Declare.Text("--cases", "Runs only the cases whose names start with one of these words, as in 'kill,split'.");

    private static readonly Option<int> s_rounds =
        Declare.Number("--rounds", "The timed runs of each version.", 3, 0, 20);

    private static readonly Option<string> s_out = Declare.Text("--out", "A folder for the logs of failed cases.");

    private readonly ConcurrentQueue<string> _problems = [];

    public static Experiment Command { get; } = new(
        "starts",
        "Checks that startup refuses mistakes, and neither stops nor delays a healthy cluster.",
        [s_program, s_from, s_cases, s_rounds, s_out],
        RunAsync)
    {
        Details = """
            It runs processes of tests/Hosts/JobApp in network namespaces, so it needs Linux, root and iproute2. The
            exit code is 1 if a mistake is not refused, or if a healthy case fails or is slower than with the release.
            """,
    };

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        string[] prefixes = (arguments.GetValue(s_cases) ?? string.Empty).Split(',');
        StartCase[] healthy = [.. HealthyStarts.All.Where(IsChosen)];
        StartCase[] refused = [.. RefusedStarts.All.Where(IsChosen)];
        if (healthy.Length + refused.Length == 0)
        {
            throw new UsageException($"{s_cases.Name} matches no case.");
        }

        int rounds = arguments.GetValue(s_rounds);
        using EarlyEnd limit = new(TimeSpan.FromMinutes(15 + (5 * rounds)));
        StartsCommand trial = new(Find(s_program), Find(s_from), arguments.GetValue(s_out), limit.Token);
        output = TextWriter.Synchronized(output);
        await trial.CheckAsync([.. refused, .. healthy.Select(Observed)], output);
        if (rounds > 0 && healthy.Length > 0)
        {
            await trial.CompareAsync(healthy, rounds, output);
        }

        output.WriteLine(trial._problems.IsEmpty ? "All cases have passed." : string.Join('\n', trial._problems));
        return trial._problems.IsEmpty ? 0 : 1;

        bool IsChosen(StartCase one) => prefixes.Any(prefix => one.Name.StartsWith(prefix, StringComparison.Ordinal));

        string Find(Option<string> option) => Path.GetFullPath(DeploymentsCommand.FindFile(arguments, option));
    }

    private static StartCase Observed(StartCase healthy) => new(healthy.Name, async site =>
    {
        await healthy.RunAsync(site);
        await site.DelayAsync(s_observation);
        await site.WaitForOneWorkerAsync();
    });

    /// <summary>Runs each case once with the current version.</summary>
    private Task CheckAsync(StartCase[] cases, TextWriter output) => ForEachAsync(cases, UntimedAtOnce, async one =>
    {
        bool hasPassed = await TryRunAsync(one, program) is not null;
        output.WriteLine($"{one.Name}: {(hasPassed ? "passed" : "FAILED")}");
    });

    /// <summary>Runs each case with both versions alternately, and prints the median seconds.</summary>
    private async Task CompareAsync(StartCase[] cases, int rounds, TextWriter output)
    {
        output.WriteLine("\n| Case | Rounds | Ready: release | current | Whole cluster: release | current |");
        output.WriteLine("| --- | ---: | ---: | ---: | ---: | ---: |");
        await ForEachAsync(cases, TimedAtOnce, async one => output.WriteLine(await CompareAsync(one, rounds)));
    }

    /// <returns>The case's row of the table.</returns>
    private async Task<string> CompareAsync(StartCase one, int rounds)
    {
        List<StartTimes> released = [];
        List<StartTimes> current = [];
        while (current.Count < rounds || (IsSlower() && current.Count < rounds + ConfirmingRounds))
        {
            if (await TryRunAsync(one, release) is not { } before || await TryRunAsync(one, program) is not { } after)
            {
                return $"| {one.Name} | failed | | | | |";
            }

            released.Add(before);
            current.Add(after);
        }

        if (IsSlower())
        {
            _problems.Enqueue($"{one.Name} is slower than with the release.");
        }

        StartTimes old = StartTimes.MedianOf(released);
        StartTimes now = StartTimes.MedianOf(current);
        return $"| {one.Name} | {current.Count} | {old.Ready:F2} s | {now.Ready:F2} s "
            + $"| {old.Whole:F2} s | {now.Whole:F2} s |";

        bool IsSlower() => StartTimes.MedianOf(current).IsSlowerThan(StartTimes.MedianOf(released));
    }

    /// <returns>Null if the case has failed.</returns>
    private async Task<StartTimes?> TryRunAsync(StartCase one, string version)
    {
        await using StartSite site = new(version, release, cancellationToken);
        try
        {
            await one.RunAsync(site);
            return site.Times;
        }
        catch (Exception failure) when (failure is RecipeFailedException or TimeoutException)
        {
            string side = version == program ? "current" : "release";
            _problems.Enqueue($"{one.Name} ({side}): {failure.Message}");
            if (logs is not null)
            {
                site.SaveLogs(Path.Combine(Directory.CreateDirectory(logs).FullName, $"{one.Name}-{side}.log"));
            }

            return null;
        }
    }

    private Task ForEachAsync(StartCase[] cases, int atOnce, Func<StartCase, Task> run)
    {
        ParallelOptions options = new() { MaxDegreeOfParallelism = atOnce, CancellationToken = cancellationToken };
        return Parallel.ForEachAsync(cases, options, (one, _) => new ValueTask(run(one)));
    }
}
