using System.Globalization;
using NodeGroups.Harness;
using NodeGroups.Trials;

namespace SimulationTests.Experiments;

/// <summary>The judgement of <c>eng/compare-releases.sh</c>, with made-up runs of one scenario.</summary>
internal sealed class ComparisonTests
{
    private const string Longest = "message-all.longest-ms";
    private const string Missing = "message-all.missing";
    private const string Failed = "message-all.failed";

    /// <summary>Returns the measures of a run with some random choices of the cluster.</summary>
    private delegate Dictionary<string, double> Version(int variant, bool hasSmallHeap);

    [TestCase(Longest, 100, 451, "IsCandidateWorse")]
    [TestCase(Longest, 100, 450, null)]
    [TestCase(Longest, 451, 100, "IsCandidateBetter")]
    [TestCase("message-all.late-percent", 0, 1.1, "IsCandidateWorse")]
    [TestCase("message-all.late-percent", 40, 45, null)]
    [TestCase(Missing, 0, 1, "IsCandidateWorse")]
    public async Task Difference_should_count_beyond_its_tolerance(
        string measure, double before, double after, string? expected)
    {
        List<Finding> findings =
            await CompareAsync((_, _) => new() { [measure] = before }, (_, _) => new() { [measure] = after });

        Assert.That(findings.SingleOrDefault()?.Question.ToString(), Is.EqualTo(expected));
    }

    [TestCase(1, 0, 1)]
    [TestCase(0, 1, 1)]
    [TestCase(1, 1, 0)]
    [TestCase(2, 0, 0)]
    [TestCase(0, 2, 0)]
    public async Task Difference_that_two_runs_lack_should_be_chance(int inBaseline, int inCandidate, int expected)
    {
        List<Finding> findings = await CompareAsync(
            (variant, _) => new() { [Missing] = variant >= 8 - inBaseline ? 1 : 0 },
            (variant, _) => new() { [Missing] = variant >= 8 - inCandidate ? 0 : 1 });

        Assert.That(findings, Has.Count.EqualTo(expected));
    }

    [Test]
    public async Task Small_heap_should_be_judged_by_losses_and_not_by_waits()
    {
        List<Finding> findings = await CompareAsync(
            static (_, _) => new() { [Longest] = 0 },
            static (_, hasSmallHeap) =>
                new() { [Longest] = hasSmallHeap ? 5000 : 0, [Missing] = hasSmallHeap ? 9 : 0 });

        Assert.That(
            findings.Select(static one => (one.Question, one.Difference.Measure)),
            Is.EqualTo([(Question.IsSmallHeapWorse, Missing)]));
    }

    [Test]
    public async Task Baseline_that_fails_operations_should_be_no_standard_for_times()
    {
        List<Finding> findings = await CompareAsync(
            static (_, _) =>
                new() { [Failed] = 100, [Longest] = 0 }, static (_, _) => new() { [Longest] = 5000, [Missing] = 1 });

        Assert.That(
            findings.Where(static one => one.Question == Question.IsCandidateWorse)
                .Select(static one => one.Difference.Measure),
            Is.EqualTo([Missing]));
    }

    [TestCase("message-*.longest-ms freeze peaks: a reason", 0)]
    [TestCase("message-*.longest-ms freeze burst: a reason", 1)]
    [TestCase("cluster.frames freeze: a reason", 1)]
    public async Task Report_should_leave_out_only_an_intended_kind_of_scenario(string intended, int worse)
    {
        using StringWriter output = new();
        ComparisonReport report = new(output, "compare");

        report.Add(
            1,
            await CompareAsync(
                static (_, _) => new() { [Longest] = 0 }, static (_, _) => new() { [Longest] = 900 }, intended),
            []);

        Assert.That(report.WriteSummary(), Is.EqualTo(worse == 0));
        Assert.That(
            output.ToString(),
            Does.Contain(worse == 0 ? "Worse as intended" : "0 with the baseline, 900 with the candidate"));
    }

    [TestCase("cluster.frames freeze")]
    [TestCase("cluster.frames: no trait")]
    public void Intended_difference_should_need_a_kind_and_a_reason(string line) =>
        Assert.That(() => new IntendedDifferences([line]), Throws.TypeOf<UsageException>());

    private static async Task<List<Finding>> CompareAsync(Version baseline, Version candidate, params string[] intended)
    {
        Comparison comparison =
            new(runs => RunAsync(baseline, runs), runs => RunAsync(candidate, runs), new IntendedDifferences(intended));
        return (await comparison.RunAsync([1])).Findings;
    }

    private static Task<RunResult[]> RunAsync(Version version, string[] runs) =>
        Task.FromResult(Array.ConvertAll(runs, run =>
        {
            string[] parts = run.Split(':');
            Dictionary<string, double> measures =
                version(int.Parse(parts[1], CultureInfo.InvariantCulture), hasSmallHeap: parts.Length > 2);
            return new RunResult(1, parts.Length > 2, "A scenario.", ["freeze", "peaks"], measures, Failure: null);
        }));
}
