namespace NodeGroups.Trials;

/// <summary>Prints each regression when it is confirmed, and a summary at the end. Thread-safe.</summary>
/// <param name="output">The output.</param>
/// <param name="command">The command that repeats the comparison, without its seeds.</param>
internal sealed class ComparisonReport(TextWriter output, string command)
{
    private readonly Lock _lock = new();
    private readonly List<Finding> _findings = [];
    private int _scenarios;

    /// <returns>The number of scenarios so far.</returns>
    public int Add(int scenarios, List<Finding> findings, RunResult[] broken)
    {
        lock (_lock)
        {
            foreach (IGrouping<int, Finding> scenario
                in findings.Where(IsRegression).GroupBy(static one => one.Scenario))
            {
                output.WriteLine($"Scenario {scenario.Key}: {scenario.First().Difference.Worse[0].Text}");
                scenario.ToList().ForEach(Write);
                foreach (Difference gain in scenario.First().Difference.FindOpposite())
                {
                    output.WriteLine(
                        $"  + {gain.Measure}: {gain.Describe(gain.Better)} instead of {gain.Describe(gain.Worse)}");
                }

                output.WriteLine($"  Repeat: {command} --seeds {scenario.Key}..{scenario.Key}");
            }

            Array.ForEach(
                broken,
                run => output.WriteLine($"Scenario {run.Scenario} ends early with both versions: {run.Failure}"));
            _findings.AddRange(findings);
            return _scenarios += scenarios;
        }
    }

    /// <returns>Whether nothing is worse.</returns>
    public bool WriteSummary()
    {
        WriteMeasures("Better", static one => one.Question == Question.IsCandidateBetter);
        WriteMeasures("Worse as intended", static one => one.IsIntended);
        WriteMeasures("Worse", IsRegression);
        int worse = _findings.Where(IsRegression).DistinctBy(static one => one.Scenario).Count();
        output.WriteLine($"{_scenarios} scenarios, {worse} reported as worse.");
        return worse == 0;
    }

    private static bool IsRegression(Finding finding) =>
        finding is { IsIntended: false, Question: not Question.IsCandidateBetter };

    private void Write(Finding finding)
    {
        Difference difference = finding.Difference;
        (string better, string worse) = finding.Question == Question.IsSmallHeapWorse
            ? ("an unlimited heap", "a heap of 192 MiB")
            : ("the baseline", "the candidate");
        output.WriteLine($"  ! {difference.Measure}: {difference.Describe(difference.Better)} with {better}, "
            + $"{difference.Describe(difference.Worse)} with {worse}");
        if (difference.Worse[0].Failure is { } failure)
        {
            output.WriteLine($"    {failure}");
        }
    }

    private void WriteMeasures(string title, Func<Finding, bool> isListed)
    {
        SortedSet<string> measures = new(
            _findings.Where(isListed).Select(static one => one.Difference.Measure), StringComparer.Ordinal);
        if (measures.Count > 0)
        {
            output.WriteLine($"{title}: {string.Join(", ", measures)}.");
        }
    }
}
