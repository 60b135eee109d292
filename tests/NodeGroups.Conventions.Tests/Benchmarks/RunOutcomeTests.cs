using BenchmarkDotNet.Attributes;
using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Jobs;
using BenchmarkDotNet.Loggers;
using BenchmarkDotNet.Reports;
using BenchmarkDotNet.Running;
using BenchmarkDotNet.Toolchains.InProcess.Emit;
using NodeGroups.Benchmarks;
using NodeGroups.Harness;

namespace NodeGroups.Conventions.Tests;

/// <summary>A run of BenchmarkDotNet fails unless it has measured what it was asked to.</summary>
[Category("Slow")]
[NonParallelizable]
public sealed class RunOutcomeTests
{
    [Test]
    public void Case_that_throws_should_be_named()
    {
        IConfig config = ManualConfig.CreateEmpty()
            .AddJob(BenchmarkDotNet.Jobs.Job.Dry.WithToolchain(InProcessEmitToolchain.Instance))
            .AddLogger(NullLogger.Instance)
            .WithOptions(ConfigOptions.DisableLogFile | ConfigOptions.DisableOptimizationsValidator);

        Summary summary = BenchmarkRunner.Run<Division>(config);

        Assert.That(RunOutcome.FindProblems([], [summary]).Single(), Does.EndWith("[Divisor=0] has not run."));
    }

    [TestCase(1, "--filter", "*Misspelt*")]
    [TestCase(1, "--no-such-option")]
    [TestCase(0, "--list", "flat")]
    public async Task Program_should_fail_without_a_case_unless_it_is_queried(int exitCode, params string[] arguments)
    {
        using RunningProgram program = new(new BuiltProgram("NodeGroups.Benchmarks").Prepare(arguments));

        Assert.That(await program.WaitForExitAsync(), Is.EqualTo(exitCode));
    }

    public class Division
    {
        [Params(0, 1)]
        public int Divisor { get; set; }

        [Benchmark]
        public int Divide() => 1 / Divisor;
    }
}
