using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>The system test <c>memory</c>: imports among processes whose heaps are smaller than the import.</summary>
internal static class MemoryCommand
{
    private const int Healthy = 2;

    private static readonly ImportCase[] s_cases =
    [
        new("large", Count: 1500, Bytes: 200_000, Groups: 1),
        new("groups", Count: 15_000, Bytes: 20_000, Groups: 10),
        new("large-mixed", Count: 1500, Bytes: 200_000, Groups: 1, Unlimited: 1),
        new("groups-mixed", Count: 15_000, Bytes: 20_000, Groups: 10, Unlimited: 1),
        new("holding-mixed", Count: 15_000, Bytes: 20_000, Groups: 10, Readers: "holding", Unlimited: 1),
        new("small", Count: 400_000, Bytes: 500, Groups: 20, Readers: "stopped"),
        new("files", Count: 6, Bytes: 30_000_000, Groups: 1),
        new("holding", Count: 15_000, Bytes: 20_000, Groups: 10, Readers: "holding", FillsCache: true),
        new("large-faults", Count: 1500, Bytes: 200_000, Groups: 1, Readers: "stopped", FillsCache: true, Frozen: 3),
        new("groups-faults", Count: 15_000, Bytes: 20_000, Groups: 10, Readers: "stopped", FillsCache: true, Frozen: 3),
    ];

    private static readonly Option<string> s_program = Declare.Text("--program", "The path of SessionApp.dll.", isRequired: true);
    private static readonly Option<string> s_case = Declare.Text("--case", "The only case to run.");
    private static readonly Option<int> s_seconds = Declare.Number("--seconds", "The time after which a case is abandoned.", 180, 1, 3600);
    private static readonly Option<string> s_out = Declare.Text("--out", "A folder for the log of each process.");

    public static Experiment Command { get; } = new(
        "memory", "Publishes up to 300 MB among processes with a heap of 192 MiB.", [s_program, s_case, s_seconds, s_out], RunAsync)
    {
        Details = """
            The processes have default settings. It needs Linux or macOS. The exit code is 1 if a healthy reader misses a
            message, a process runs out of memory, or it does not log exactly once that it keeps less.
            """,
    };

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        string program = Path.GetFullPath(arguments.GetValue(s_program)!);
        if (!File.Exists(program))
        {
            throw new UsageException($"--program: there is no file {program}.");
        }

        ImportCase[] cases = Array.FindAll(s_cases, one => one.Name == (arguments.GetValue(s_case) ?? one.Name));
        if (cases.Length == 0)
        {
            throw new UsageException($"--case: choose among {string.Join(", ", s_cases.Select(static one => one.Name))}.");
        }

        List<string> problems = [];
        using EarlyEnd interrupt = new(Timeout.InfiniteTimeSpan);
        foreach (ImportCase import in cases.TakeWhile(_ => !interrupt.Token.IsCancellationRequested))
        {
            using EarlyEnd end = new(TimeSpan.FromSeconds(arguments.GetValue(s_seconds)));
            await using SessionFarm farm = new(import.Name, program, redis: null) { Size = Healthy + import.Frozen, Unlimited = import.Unlimited };
            try
            {
                output.WriteLine(await ImportAsync(farm, import, end.Token));
            }
            catch (Exception exception) when (exception is RecipeFailedException or OperationCanceledException or HttpRequestException)
            {
                problems.Add($"{import.Name} ended early: {exception.Message}");
            }

            problems.AddRange(farm.Instances.Take(import.Unlimited..Healthy).Select(one => FindProblem(one, import)).OfType<string>());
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

    private static async Task<string> ImportAsync(SessionFarm farm, ImportCase import, CancellationToken end)
    {
        using HttpClient client = new() { Timeout = Timeout.InfiniteTimeSpan };
        await farm.StartAsync(end);
        await GetAsync(farm.Size, $"import/join?groups={import.Groups}&members={farm.Size}&count={import.Count}&readers={import.Readers}");
        if (import.FillsCache)
        {
            await GetAsync(instances: 1, "cache-pages?count=700&bytes=80000");
        }

        // Peers freeze when the windows have grown, so that most is under way to them.
        int first = import.Count / 6;
        Stopwatch time = Stopwatch.StartNew();
        await GetAsync(instances: 1, $"import/publish?count={first}&bytes={import.Bytes}");
        farm.Instances[Healthy..].ForEach(static one => one.Freeze());
        await GetAsync(instances: 1, $"import/publish?count={import.Count - first}&bytes={import.Bytes}");
        long received = (await GetNumbersAsync("import/received")).Min();
        if (received != import.Count)
        {
            throw new RecipeFailedException($"An instance got {received} of {import.Count} messages before a gap.");
        }

        double seconds = time.Elapsed.TotalSeconds;
        long[] heaps = await GetNumbersAsync("import/heap");
        return FormattableString.Invariant(
            $"{import.Name}: {received} messages in {seconds:F1} s; the publisher then has {heaps[0] >> 20} MiB, the member {heaps[1] >> 20} MiB.");

        Task<string[]> GetAsync(int instances, string path) =>
            Task.WhenAll(farm.Urls.Take(instances).Select(url => client.GetStringAsync(new Uri(url, path), end)));

        async Task<long[]> GetNumbersAsync(string path) =>
            Array.ConvertAll(await GetAsync(Healthy, path), static text => long.Parse(text, CultureInfo.InvariantCulture));
    }

    private static string? FindProblem(RecipeInstance instance, ImportCase import)
    {
        if (instance.HasCrashed || CountLines(nameof(OutOfMemoryException)) > 0)
        {
            return $"{instance.Name} has crashed or run out of memory.";
        }

        if (import.FillsCache && CountLines("[1960]") == 0)
        {
            return $"The cache of {instance.Name} was never full.";
        }

        return CountLines("[1074]") == 1 ? null : $"{instance.Name} has not logged event 1074 exactly once.";

        int CountLines(string text) => instance.Log.Count(line => line.Contains(text, StringComparison.Ordinal));
    }

    private sealed record ImportCase(
        string Name, int Count, int Bytes, int Groups, string Readers = "healthy", bool FillsCache = false, int Frozen = 0, int Unlimited = 0);
}
