using BenchmarkDotNet.Columns;
using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Diagnosers;
using BenchmarkDotNet.Running;
using NodeGroups.Benchmarks;
using NodeGroups.Benchmarks.Clusters;
using NodeGroups.Harness;

if (args is [string name, ..] && BenchmarkCommands.Root.Subcommands.Any(command => command.Name == name))
{
    return CommandRunner.Run(CommandRunner.Parse(BenchmarkCommands.Root, args), Console.Out, Console.Error);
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
    IConfig config = DefaultConfig.Instance
        .AddDiagnoser(MemoryDiagnoser.Default)
        .AddColumn(StatisticColumn.Median, StatisticColumn.P95)
        .AddColumn(SpreadCostColumn.PayloadsPerDelivery, SpreadCostColumn.BusiestSends);
    BenchmarkSwitcher.FromAssembly(typeof(Program).Assembly).Run(args, config);
}
finally
{
    Directory.Delete(folder, recursive: true);
}

return 0;
