// The application of eng/compare-releases.sh. It also compiles against the newest release.
//   ComparedApp FILE RUN...  appends a line of JSON to FILE for each SCENARIO:VARIANT[:small-heap]
using System.Globalization;
using System.Text.Json;
using NodeGroups.ComparedApp;
using NodeGroups.Testing;

Job job = new(args[0]);
int[] seeds = [.. args.Skip(1).Select(static run => RunId.Parse(run).ToSeed())];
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
    private const string SmallHeap = "small-heap";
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
internal sealed record Job(string Output)
{
    public async Task RunAsync(TestCluster cluster)
    {
        RunId id = RunId.FromSeed(cluster.Seed);
        Scenario scenario = new(id.Scenario);
        if (cluster.Seed != 0 && (scenario.FitsSmallHeap || !id.HasSmallHeap))
        {
            Write(id, await new ScenarioRun(cluster, scenario, id.HasSmallHeap).RunAsync(), failure: null);
        }
    }

    public void Write(RunId id, Dictionary<string, double> measures, string? failure)
    {
        Scenario scenario = new(id.Scenario);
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
