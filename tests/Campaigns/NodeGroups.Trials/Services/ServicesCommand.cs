using System.CommandLine;
using System.Diagnostics;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>The system test <c>services</c>: discovery and rate limits beside a release, and a service with a busy instance.</summary>
internal static class ServicesCommand
{
    private const int PermitLimit = 10;

    /// <summary>Enough for each instance to own some.</summary>
    private const int Keys = 20;

    /// <summary>Three instances with eight threads each can answer 240 requests of 100 ms in a second. This is 70 % of that.</summary>
    private const int Rate = 168;
    private const int SpellStart = 5;
    private const int SpellSeconds = 6;
    private const int Recovered = SpellStart + SpellSeconds + 30;
    private const int LoadSeconds = Recovered + 5;

    private static readonly Option<string> s_program = Declare.Text("--program", "The path of CatalogApp.dll.", isRequired: true);
    private static readonly Option<string> s_from = Declare.Text("--from", "The path of a CatalogApp.dll that was built against a release.", isRequired: true);

    public static Experiment Command { get; } = new(
        "services", "Mixes services and rate limits with those of a release, and makes one instance of a service busy.", [s_program, s_from], RunAsync)
    {
        Details = """
            Two instances of each version have to find all four, and to share each count. Then three instances run at 70 % of
            their capacity, and one takes twice as long for six seconds. Their caller finds them among the members, and then in
            a static list. The exit code is 1 if the versions disagree or a request fails, and never for a time.
            """,
    };

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        string today = Find(arguments.GetRequiredValue(s_program));
        string released = Find(arguments.GetRequiredValue(s_from));
        using EarlyEnd end = new(TimeSpan.FromMinutes(10));
        List<string> problems = await MixAsync(released, today, end.Token);
        output.WriteLine($"members: {await MeasureBusySpellAsync(today, hasStaticList: false, end.Token)}");
        output.WriteLine($"a static list: {await MeasureBusySpellAsync(today, hasStaticList: true, end.Token)}");
        problems.ForEach(output.WriteLine);
        output.WriteLine($"{problems.Count} problems.");
        return problems.Count == 0 ? 0 : 1;
    }

    private static string Find(string path) => File.Exists(path) ? Path.GetFullPath(path) : throw new UsageException($"There is no program {path}.");

    private static async Task<List<string>> MixAsync(string released, string today, CancellationToken end)
    {
        await using CatalogFarm farm = new(end);
        RecipeInstance[] instances =
        [
            await farm.AddAsync(released, "released-1"),
            await farm.AddAsync(today, "today-1"),
            await farm.AddAsync(released, "released-2"),
            await farm.AddAsync(today, "today-2"),
        ];
        List<string> problems = [];
        foreach (RecipeInstance caller in instances)
        {
            // An offer takes a moment to spread.
            HashSet<string> reached = [];
            for (int call = 0; call < 500 && reached.Count < instances.Length; call++)
            {
                reached.Add(await farm.GetAsync(caller.Url, "call/name"));
            }

            if (reached.Count < instances.Length)
            {
                problems.Add($"{caller.Name} reaches only {string.Join(", ", reached)}.");
            }
        }

        for (int key = 0; key < Keys; key++)
        {
            int admitted = 0;
            for (int request = 0; request < 2 * PermitLimit; request++)
            {
                admitted += await farm.IsAdmittedAsync(instances[request % instances.Length].Url, $"{key}") ? 1 : 0;
            }

            if (admitted != PermitLimit)
            {
                problems.Add($"A limit of {PermitLimit} has admitted {admitted} requests.");
            }
        }

        return problems;
    }

    private static async Task<string> MeasureBusySpellAsync(string program, bool hasStaticList, CancellationToken end)
    {
        await using CatalogFarm farm = new(end);
        List<Uri> instances = [];
        while (instances.Count < 3)
        {
            instances.Add((await farm.AddAsync(program, $"catalog-{instances.Count}")).Url);
        }

        IEnumerable<string> list = hasStaticList ? instances.Select(static (url, i) => $"--Services:catalog:http:{i}={url}") : [];
        Uri caller = (await farm.AddAsync(program, "caller", ["--OnlyCalls=true", .. list])).Url;
        await farm.GetAsync(caller, "call/name");

        Stopwatch time = Stopwatch.StartNew();
        Task<double[]> load = Task.WhenAll(Enumerable.Range(0, Rate * LoadSeconds).Select(RequestAsync));
        await Task.Delay(TimeSpan.FromSeconds(SpellStart), end);
        await farm.GetAsync(instances[0], $"be-busy?seconds={SpellSeconds}");
        double[] seconds = await load;
        return FormattableString.Invariant(
            $"{seconds.Count(static one => one > 1)} of {seconds.Length} requests took over a second, and the longest {seconds.Max():F2} s. ")
            + FormattableString.Invariant($"30 s after the spell, the longest took {seconds[(Rate * Recovered)..].Max():F2} s.");

        async Task<double> RequestAsync(int number)
        {
            TimeSpan due = TimeSpan.FromSeconds((double)number / Rate);
            await Task.Delay(TimeSpan.FromTicks(Math.Max(0, (due - time.Elapsed).Ticks)), end);
            await farm.GetAsync(caller, "call/work?milliseconds=100");
            return (time.Elapsed - due).TotalSeconds;
        }
    }
}
