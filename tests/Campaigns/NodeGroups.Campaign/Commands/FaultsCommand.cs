using System.CommandLine;
using System.Diagnostics;
using NodeGroups.Harness;
using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>A campaign: many seeds of a scenario with faults.</summary>
internal static class FaultsCommand
{
    /// <summary>The seeds of one process. A failure ends its process, and its other seeds get a new one.</summary>
    private const int BatchSeeds = 250;

    public static Command Create(string name, string description, Func<TestCluster, FaultPlan, Task> scenario) =>
        Create(name, description, selection: null, _ => scenario);

    /// <summary>Creates a campaign that is a part of <c>everything</c>, or all of it.</summary>
    /// <param name="name">The command.</param>
    /// <param name="description">Its description.</param>
    /// <param name="selection">The part.</param>
    /// <param name="choose">Returns another scenario that options of the caller ask for; null if they do not.</param>
    public static Command Create(
        string name, string description, Selection? selection, Func<ParseResult, Func<TestCluster, FaultPlan, Task>?>? choose = null)
    {
        Option<int[]> seeds = SeedRange.CreateOption();
        Option<double> minutes = Declare.Positive("--minutes", "The virtual minutes of each seed.", FindUsualMinutes(selection), 1440);
        Option<bool> twice = Declare.Flag("--twice", "Runs each seed in two processes, and compares the hashes.");
        Option<int> failures = Declare.Number("--failures", "The failures after which to stop.", 1, 1, 10_000);
        Option<int> processes = Declare.Number("--processes", "The processes that run at a time.", 2, 1, 256);
        Option<int> hosts = Declare.Number("--hosts", "The hosts at the start. With 0, the seed chooses.", 0, 0, 300);
        Command command = new(name, description) { seeds, minutes, twice, failures, processes };
        bool hasAnySize = selection is { Workloads.Length: > 0 };
        Option<string[]> only = new("--only")
        {
            Description = "Draws only these workloads, or only these incidents, or both.",
            AllowMultipleArgumentsPerToken = true,
        };
        if (selection is not null)
        {
            only.AcceptOnlyFromAmong([.. selection.OptionalWorkloads.Concat(selection.Incidents).Select(Selection.Describe)]);
            command.Add(hasAnySize ? hosts : only);
        }

        command.SetAction(arguments =>
        {
            Func<TestCluster, FaultPlan, Task>? other = choose?.Invoke(arguments);
            FaultPlan plan = FaultPlan.Dense(arguments.GetValue(minutes)) with
            {
                Hosts = hasAnySize && arguments.GetValue(hosts) is > 0 and int count ? count : null,
                Selection = hasAnySize ? selection : selection?.Narrow(arguments.GetValue(only) ?? []),
            };
            Settings settings = new(
                other ?? EverythingScenario.RunAsync,
                plan,
                arguments.GetValue(twice),
                arguments.GetValue(failures),
                arguments.GetValue(processes))
            {
                Pairs = other is null ? new PairCounts(plan.Selection!) : null,
            };
            return RunAsync(SeedRange.Read(arguments, seeds), settings).GetAwaiter().GetResult();
        });
        return command;
    }

    /// <summary>A seed of <c>everything</c> has about one round, because new seeds also bring new shapes and workloads.</summary>
    private static int FindUsualMinutes(Selection? selection) => selection switch
    {
        null => 10,
        { Workloads.Length: > 0 } => 4,
        _ => 1,
    };

    private static async Task<int> RunAsync(int[] seeds, Settings settings)
    {
        long started = Stopwatch.GetTimestamp();
        (int passed, int failed, long ticks) = (0, 0, 0);
        using CancellationTokenSource enough = new();
        ParallelOptions limits =
            new() { MaxDegreeOfParallelism = settings.Processes, CancellationToken = enough.Token };
        int batchSeeds = Math.Clamp(seeds.Length / settings.Processes, 1, BatchSeeds);
        await Parallel.ForEachAsync(seeds.Chunk(batchSeeds), limits, RunBatchAsync)
            .ContinueWith(static all => all.Exception?.Handle(static _ => false), TaskScheduler.Default);
        bool hasAllPairs = failed > 0 || settings.Pairs?.Write(Console.Out) != false;
        Console.WriteLine(
            $"{passed} seeds passed{(settings.IsTwice ? " with the same hash in two processes" : string.Empty)}, "
            + $"{failed} failed: {new TimeSpan(ticks).TotalHours:0.#} virtual hours "
            + $"in {Stopwatch.GetElapsedTime(started).TotalSeconds:0} s");
        return failed == 0 && hasAllPairs ? 0 : 1;

        async ValueTask RunBatchAsync(int[] batch, CancellationToken cancellationToken)
        {
            try
            {
                IReadOnlyList<TestRun> runs = await RunSeedsAsync(batch, settings, cancellationToken);
                IReadOnlyList<TestRun> again = !settings.IsTwice ? runs
                    : [.. (await RunSeedsAsync([.. batch.Reverse()], settings, cancellationToken)).Reverse()];
                foreach ((TestRun run, TestRun other) in runs.Zip(again))
                {
                    if (run.Hash != other.Hash)
                    {
                        await ReportAsync($"Seed {run.Seed} has another hash in a second process.");
                        continue;
                    }

                    settings.Pairs?.Add(run);
                    Interlocked.Increment(ref passed);
                    Interlocked.Add(ref ticks, run.Elapsed.Ticks);
                }
            }
            catch (TestClusterException failure)
            {
                await ReportAsync(failure.Message);
                int index = Array.IndexOf(batch, failure.Seed);
                Interlocked.Add(ref passed, settings.IsTwice ? 0 : index);
                if (index + 1 < batch.Length)
                {
                    await RunBatchAsync(batch[(index + 1)..], cancellationToken);
                }
            }
        }

        async Task ReportAsync(string failure)
        {
            Console.WriteLine($"{failure}{Environment.NewLine}");
            if (Interlocked.Increment(ref failed) >= settings.Failures)
            {
                await enough.CancelAsync();
            }
        }
    }

    private static Task<IReadOnlyList<TestRun>> RunSeedsAsync(
        int[] seeds, Settings settings, CancellationToken cancellationToken) =>
        TestCluster.RunManyAsync(seeds, settings.Plan, settings.Scenario, cancellationToken);

    private sealed record Settings(
        Func<TestCluster, FaultPlan, Task> Scenario, FaultPlan Plan, bool IsTwice, int Failures, int Processes)
    {
        public PairCounts? Pairs { get; init; }
    }
}
