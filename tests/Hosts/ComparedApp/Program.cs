// The application of eng/compare-releases.sh, which builds it against two versions. It compiles against 0.1.2109.
//   ComparedApp                         prints the operations of this version, and "small-heap" if it can limit a heap
//   ComparedApp FILE OPERATIONS RUN...  appends a line of JSON to FILE for each SCENARIO:VARIANT[:small-heap]
using System.Globalization;
using System.Text.Json;
using NodeGroups.ComparedApp;
using NodeGroups.Testing;

if (args is not [string file, string operations, .. string[] runs])
{
    IEnumerable<string> known = Workload.Factories.Keys.Select(static operation => operation.ToString());
    Console.WriteLine(string.Join(',', ScenarioRun.HasHeapLimit ? known.Append(RunId.SmallHeap) : known));
    return;
}

Job job =
    new(file, [.. operations.Split(',').Where(static name => name != RunId.SmallHeap).Select(Enum.Parse<Operation>)]);
int[] seeds = [.. runs.Select(static run => RunId.Parse(run).ToSeed())];
while (seeds.Length > 0)
{
    try
    {
        // RunManyAsync runs its first seed twice, so that one is empty.
        await TestCluster.RunManyAsync([0, .. seeds], job, static (cluster, job) => job.RunAsync(cluster));
        break;
    }
    catch (TestClusterException failure) when (failure.Seed != 0)
    {
        job.Write(RunId.FromSeed(failure.Seed), new() { ["run.crashed"] = 1 }, failure.Cause);
        seeds = seeds[(Array.IndexOf(seeds, failure.Seed) + 1)..];
    }
}

/// <summary>Identifies a run. The variant fixes the random choices of the cluster, and the scenario everything
/// else.</summary>
internal readonly record struct RunId(int Scenario, int Variant, bool HasSmallHeap)
{
    public const string SmallHeap = "small-heap";

    private const int Variants = 16;

    public static RunId Parse(string text)
    {
        string[] parts = text.Split(':');
        int[] numbers = Array.ConvertAll(parts[..2], static part => int.Parse(part, CultureInfo.InvariantCulture));
        return new RunId(numbers[0], numbers[1], parts[^1] == SmallHeap);
    }

    public static RunId FromSeed(int seed) => new(seed / 2 / Variants, seed / 2 % Variants, seed % 2 == 1);

    public int ToSeed() => (2 * ((Scenario * Variants) + Variant)) + (HasSmallHeap ? 1 : 0);
}

/// <param name="Output">The file of the results.</param>
/// <param name="Operations">The operations that both versions have.</param>
internal sealed record Job(string Output, Operation[] Operations)
{
    public async Task RunAsync(TestCluster cluster)
    {
        RunId id = RunId.FromSeed(cluster.Seed);
        Scenario scenario = new(id.Scenario, Operations);
        if (cluster.Seed != 0 && (scenario.FitsSmallHeap || !id.HasSmallHeap))
        {
            Write(id, await new ScenarioRun(cluster, scenario, id.HasSmallHeap).RunAsync(), failure: null);
        }
    }

    public void Write(RunId id, Dictionary<string, double> measures, string? failure)
    {
        Scenario scenario = new(id.Scenario, Operations);
        var result = new
        {
            id.Scenario,
            id.HasSmallHeap,
            Text = scenario.ToString(),
            scenario.Traits,
            Measures = measures,
            Failure = failure,
        };
        File.AppendAllLines(Output, [JsonSerializer.Serialize(result)]);
    }
}
