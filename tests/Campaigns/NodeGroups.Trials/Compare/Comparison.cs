namespace NodeGroups.Trials;

/// <summary>What a scenario is compared for.</summary>
internal enum Question
{
    IsCandidateWorse,
    IsCandidateBetter,
    IsSmallHeapWorse,
}

/// <summary>Runs scenarios with two versions, and confirms their differences with further runs. Thread-safe.</summary>
/// <param name="runBaseline">Returns the results of some runs of the baseline.</param>
/// <param name="runCandidate">Returns those of the candidate.</param>
/// <param name="intended">The differences that need no confirmation.</param>
internal sealed class Comparison(
    Func<string[], Task<RunResult[]>> runBaseline,
    Func<string[], Task<RunResult[]>> runCandidate,
    IntendedDifferences intended)
{
    /// <summary>The runs of each side after each step. Chance alone lets an outcome with even odds pass three runs once
    /// in 13 times, so a regression needs eight.</summary>
    private static readonly int[] s_runsAfterStep = [1, 3, 8];

    private readonly Lock _lock = new();
    private readonly Dictionary<(Question, string Measure), int> _confirmed = [];

    /// <summary>Gets whether the versions get different random choices. With the same, two similar versions have less
    /// noise to confirm, but one version would always equal itself.</summary>
    public bool VariesChoices { get; init; }

    /// <summary>Compares some scenarios.</summary>
    /// <returns>The confirmed and the intended differences, and the runs that have ended early with both
    /// versions.</returns>
    public async Task<(List<Finding> Findings, RunResult[] Broken)> RunAsync(int[] scenarios)
    {
        Question[] questions = Enum.GetValues<Question>();
        List<Check> open = [.. scenarios.SelectMany(_ => questions, static (one, asked) => new Check(one, asked))];
        List<RunResult> baseline = [];
        List<RunResult> candidate = [];
        List<Finding> findings = [];
        for (int step = 0; open.Count > 0; step++)
        {
            IEnumerable<int> variants =
                Enumerable.Range(0, s_runsAfterStep[step]).Skip(step == 0 ? 0 : s_runsAfterStep[step - 1]);
            baseline.AddRange(await RunBaselineAsync(open, variants));
            candidate.AddRange(await RunCandidateAsync(open, variants));

            List<Finding> found = [.. open.SelectMany(one => Compare(one.Scenario, one.Question, baseline, candidate))];
            List<Finding> settled = found.FindAll(finding => finding.IsIntended || TryConfirm(finding, step));
            findings.AddRange(settled.Where(finding => !finding.IsIntended || step == 0));
            IEnumerable<Finding> unconfirmed = found.Except(settled).Where(NeedsExample);
            open = [.. unconfirmed.Select(static one => new Check(one.Scenario, one.Question)).Distinct()];
        }

        RunResult[] broken =
            [.. candidate.Where(run => run.Failure is not null && baseline.Exists(other => IsBrokenLike(other, run)))];
        return (findings, [.. broken.DistinctBy(static run => run.Scenario)]);
    }

    private static bool IsBrokenLike(RunResult one, RunResult other) =>
        one.Scenario == other.Scenario && one.Failure is not null;

    private static int CountSteps(Question question) =>
        question == Question.IsCandidateBetter ? 2 : s_runsAfterStep.Length;

    private static string[] ListRuns(IEnumerable<Check> checks, IEnumerable<int> variants, string suffix = "") =>
        [.. checks.SelectMany(_ => variants, (check, variant) => $"{check.Scenario}:{variant}{suffix}").Distinct()];

    private Task<RunResult[]> RunBaselineAsync(List<Check> checks, IEnumerable<int> variants)
    {
        int offset = VariesChoices ? s_runsAfterStep[^1] : 0;
        IEnumerable<Check> ofVersions = checks.Where(static check => check.Question != Question.IsSmallHeapWorse);
        return runBaseline(ListRuns(ofVersions, variants.Select(variant => variant + offset)));
    }

    private Task<RunResult[]> RunCandidateAsync(List<Check> checks, IEnumerable<int> variants)
    {
        IEnumerable<Check> ofHeaps = checks.Where(static check => check.Question == Question.IsSmallHeapWorse);
        string[] withSmallHeap = ListRuns(ofHeaps, variants, $":{ComparedVersion.SmallHeap}");
        return runCandidate([.. ListRuns(checks, variants), .. withSmallHeap]);
    }

    private IEnumerable<Finding> Compare(
        int scenario, Question question, List<RunResult> baseline, List<RunResult> candidate)
    {
        RunResult[] old = [.. baseline.Where(run => run.Scenario == scenario)];
        ILookup<bool, RunResult> byHeap =
            candidate.Where(run => run.Scenario == scenario).ToLookup(static run => run.HasSmallHeap);
        RunResult[] unlimited = [.. byHeap[false]];
        IEnumerable<Difference> differences = question switch
        {
            Question.IsCandidateWorse => Difference.FindAll(better: old, worse: unlimited),
            Question.IsCandidateBetter => Difference.FindAll(better: unlimited, worse: old),
            _ => Difference.FindAll(better: unlimited, worse: [.. byHeap[true]])
                .Where(static one => Tolerance.Of(one.Measure).Kind == MeasureKind.Loss),
        };
        return differences.Select(
            one =>
                new Finding(scenario, question, one, question == Question.IsCandidateWorse && intended.Contains(one)));
    }

    private bool TryConfirm(Finding finding, int step)
    {
        if (step + 1 < CountSteps(finding.Question))
        {
            return false;
        }

        lock (_lock)
        {
            (Question, string) key = (finding.Question, finding.Difference.Measure);
            _confirmed[key] = _confirmed.GetValueOrDefault(key) + 1;
            return true;
        }
    }

    /// <summary>A confirmation costs up to seven further runs, so a measure gets only a few examples.</summary>
    private bool NeedsExample(Finding finding)
    {
        lock (_lock)
        {
            int examples = finding.Question == Question.IsCandidateBetter ? 1 : 2;
            return _confirmed.GetValueOrDefault((finding.Question, finding.Difference.Measure)) < examples;
        }
    }

    private readonly record struct Check(int Scenario, Question Question);
}

internal sealed record Finding(int Scenario, Question Question, Difference Difference, bool IsIntended);
