using BenchmarkDotNet.Reports;

namespace NodeGroups.Benchmarks;

/// <summary>Finds what a run of BenchmarkDotNet has failed to measure. It only logs that, and returns as usual.</summary>
internal static class RunOutcome
{
    private static readonly string[] s_queries = ["--help", "--version", "--info", "--list"];

    /// <summary>Returns a sentence for each problem; none if every selected case has its result.</summary>
    public static List<string> FindProblems(string[] arguments, Summary[] summaries)
    {
        List<string> problems = [];
        foreach (Summary summary in summaries)
        {
            problems.AddRange(summary.ValidationErrors.Where(error => error.IsCritical).Select(error => error.Message));
            problems.AddRange(summary.Reports
                .Where(report => !report.Success || report.ResultStatistics is null)
                .Select(report => $"{report.BenchmarkCase.DisplayInfo} has not run."));
        }

        bool isQuery = arguments.Any(one => s_queries.Contains(one.Split('=')[0], StringComparer.OrdinalIgnoreCase));
        if (!isQuery && summaries.All(summary => summary.Reports.IsEmpty))
        {
            problems.Add("No benchmark has run.");
        }

        return problems;
    }
}
