using System.CommandLine;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>The system test <c>memory</c>: imports and bursts of calls among processes with small heaps.</summary>
internal static class MemoryCommand
{
    private static readonly MemoryCase[] s_cases =
    [
        new ImportCase("large", Count: 1500, Bytes: 200_000, Groups: 1),
        new ImportCase("groups", Count: 15_000, Bytes: 20_000, Groups: 10),
        new ImportCase("large-mixed", Count: 1500, Bytes: 200_000, Groups: 1) { Unlimited = 1 },
        new ImportCase("groups-mixed", Count: 15_000, Bytes: 20_000, Groups: 10) { Unlimited = 1 },
        new ImportCase("holding-mixed", Count: 15_000, Bytes: 20_000, Groups: 10) { IsHolding = true, Unlimited = 1 },
        new ImportCase("small", Count: 400_000, Bytes: 500, Groups: 20) { Paused = 2 },
        new ImportCase("files", Count: 6, Bytes: 30_000_000, Groups: 1),
        new ImportCase("holding", Count: 15_000, Bytes: 20_000, Groups: 10) { IsHolding = true, FillsCache = true },
        new ImportCase("large-faults", Count: 1500, Bytes: 200_000, Groups: 1)
        {
            Paused = 2, FillsCache = true, Impaired = 3,
        },
        new ImportCase("groups-faults", Count: 15_000, Bytes: 20_000, Groups: 10)
        {
            Paused = 2, FillsCache = true, Impaired = 3,
        },
        new ImportCase("clients", Count: 2000, Bytes: 200, Groups: 1) { Active = 200 },
        new ImportCase("paused", Count: 15_000, Bytes: 20_000, Groups: 1) { Paused = 1000, FillsCache = true },
        new ImportCase("paused-small", Count: 200_000, Bytes: 500, Groups: 10) { Paused = 100, FillsCache = true },
        new CallCase("replies", Count: 200, RequestBytes: 4, ReplyBytes: 200_000),
        new CallCase("large-replies", Count: 60, RequestBytes: 4, ReplyBytes: 900_000),
        new CallCase("arguments", Count: 100, RequestBytes: 500_000, ReplyBytes: 4),
        new CallCase("most-replies", Count: 85, RequestBytes: 4, ReplyBytes: 900_000),
        new CallCase("calls-frozen", Count: 100, RequestBytes: 500_000, ReplyBytes: 4) { Impaired = 3 },
        new CallCase("calls-faults", Count: 100, RequestBytes: 500_000, ReplyBytes: 4)
        {
            FillsCache = true, Impaired = 3,
        },
        new CallCase("calls-starved", Count: 100, RequestBytes: 500_000, ReplyBytes: 4)
        {
            FillsCache = true, Impaired = 3, Starves = true,
        },
    ];

    private static readonly Option<string> s_program = Declare.Text("--program", "The path of SessionApp.dll.", isRequired: true);
    private static readonly Option<string> s_case = Declare.Text("--case", "The only case to run.");
    private static readonly Option<int> s_seconds = Declare.Number("--seconds", "The time after which a case is abandoned.", 180, 1, 3600);
    private static readonly Option<string> s_out = Declare.Text("--out", "A folder for the log of each process.");

    public static Experiment Command { get; } = new(
        "memory",
        "Sends up to 300 MB among processes with a heap of 192 MiB.",
        [s_program, s_case, s_seconds, s_out],
        RunAsync)
    {
        Details = """
            The processes have default settings. It needs Linux or macOS. The exit code is 1 if a healthy reader misses a
            message, a call to a healthy instance fails, a process runs out of memory, or it does not log exactly once
            that it keeps less. An OutOfMemoryException is accepted only if a full collection has just left less than
            70 % of the heap live, the case runs to its end, and every missed message is reported as lost.
            """,
    };

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        string program = Path.GetFullPath(arguments.GetValue(s_program)!);
        if (!File.Exists(program))
        {
            throw new UsageException($"--program: there is no file {program}.");
        }

        MemoryCase[] cases = Array.FindAll(s_cases, one => one.Name == (arguments.GetValue(s_case) ?? one.Name));
        if (cases.Length == 0)
        {
            throw new UsageException($"--case: choose among {string.Join(", ", s_cases.Select(static one => one.Name))}.");
        }

        List<string> problems = [];
        using EarlyEnd interrupt = new(Timeout.InfiniteTimeSpan);
        foreach (MemoryCase load in cases.TakeWhile(_ => !interrupt.Token.IsCancellationRequested))
        {
            using EarlyEnd end = new(TimeSpan.FromSeconds(arguments.GetValue(s_seconds)));
            await using SessionFarm farm = new(load.Name, program, redis: null)
            {
                Size = MemoryCase.Healthy + load.Impaired,
                Unlimited = load.Unlimited,
                IsWithoutCache = load is CallCase { FillsCache: false },
            };
            long[]? livePercents = null;
            try
            {
                output.WriteLine(await load.RunAsync(farm, end.Token));
                livePercents = await MemoryCase.GetLivePercentsAsync(farm, end.Token);
            }
            catch (Exception exception) when (exception is RecipeFailedException or OperationCanceledException or HttpRequestException)
            {
                problems.Add($"{load.Name} ended early: {exception.Message}");
            }

            foreach (RecipeInstance limited in farm.Instances.Take(load.Unlimited..MemoryCase.Healthy))
            {
                long livePercent = livePercents?[limited.Number - 1] ?? -1;
                if (livePercent >= 0)
                {
                    output.WriteLine($"{limited.Name} ran out of memory with up to {livePercent} % of its heap live.");
                }

                if (FindProblem(limited, load, MemoryCase.HadRoom(livePercent)) is { } problem)
                {
                    problems.Add(problem);
                }
            }

            if (arguments.GetValue(s_out) is { } folder)
            {
                Directory.CreateDirectory(folder);
                await Task.WhenAll(farm.Instances.Select(one => File.WriteAllLinesAsync(Path.Combine(folder, $"{one.Name}.log"), one.Log)));
            }
        }

        problems.ForEach(output.WriteLine);
        output.WriteLine($"{problems.Count} problems.");
        return problems.Count == 0 ? 0 : 1;
    }

    private static string? FindProblem(RecipeInstance instance, MemoryCase load, bool hadRoom)
    {
        if (instance.HasCrashed)
        {
            return instance.DescribeCrash();
        }

        if (CountLines(nameof(OutOfMemoryException)) > 0 && !hadRoom)
        {
            return $"{instance.Name} has run out of memory.";
        }

        if (load.FillsCache && CountLines("[1960]") == 0)
        {
            return $"The cache of {instance.Name} was never full.";
        }

        int expected = load.KeepsLess ? 1 : 0;
        return CountLines("[1074]") == expected
            ? null
            : $"{instance.Name} has not logged event 1074 exactly {expected} times.";

        int CountLines(string text) => instance.Log.Count(line => line.Contains(text, StringComparison.Ordinal));
    }
}
