using BenchmarkDotNet.Columns;
using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Diagnosers;
using BenchmarkDotNet.Reports;
using BenchmarkDotNet.Running;
using NodeGroups.Benchmarks;
using NodeGroups.Benchmarks.Clusters;
using NodeGroups.Benchmarks.Overview;
using NodeGroups.Harness;

if (args is [string name, ..] && BenchmarkCommands.Root.Subcommands.Any(command => command.Name == name))
{
    return CommandRunner.Run(CommandRunner.Parse(BenchmarkCommands.Root, args), Console.Out, Console.Error);
}

if (args is ["--help" or "-h" or "-?"])
{
    CommandRunner.Run(CommandRunner.Parse(BenchmarkCommands.Root, args), Console.Out, Console.Error);
    return 0;
}

if (args is [BenchmarkCommands.LibraryHelp])
{
    args = ["--help"];
}

// Benchmarks run in child processes, which leave the cost of spreading in this folder for the columns.
string folder = Directory.CreateTempSubdirectory("nodegroups-benchmarks-").FullName;
Environment.SetEnvironmentVariable(SpreadCost.FolderVariable, folder);
if (args.Contains("dry", StringComparer.OrdinalIgnoreCase))
{
    Environment.SetEnvironmentVariable(Sizes.DryVariable, "1");
}

try
{
    // BenchmarkDotNet builds all projects again, which can take two busy cores longer than its two minutes.
    IConfig config = ManualConfig.CreateMinimumViable()
        .WithBuildTimeout(TimeSpan.FromMinutes(20))
        .AddExporter([.. DefaultConfig.Instance.GetExporters()])
        .AddValidator([.. DefaultConfig.Instance.GetValidators()])
        .AddAnalyser([.. DefaultConfig.Instance.GetAnalysers().Select(ScatterRemarks.Filter)])
        .AddDiagnoser(MemoryDiagnoser.Default)
        .AddColumn(StatisticColumn.Median, StatisticColumn.P95)
        .AddColumn(SpreadCostColumn.PayloadsPerDelivery, SpreadCostColumn.BusiestSends);
    Summary[] summaries = [.. BenchmarkSwitcher.FromAssembly(typeof(Program).Assembly).Run(args, config)];
    List<string> problems = RunOutcome.FindProblems(args, summaries);
    foreach (string problem in problems)
    {
        Console.Error.WriteLine($"failed: {problem}");
    }

    return problems.Count == 0 ? 0 : 1;
}
finally
{
    Directory.Delete(folder, recursive: true);
}
