using BenchmarkDotNet.Columns;
using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Jobs;
using BenchmarkDotNet.Reports;
using BenchmarkDotNet.Toolchains.InProcess.Emit;
using NodeGroups.Benchmarks.Clusters;
using Perfolizer.Horology;
using Perfolizer.Mathematics.OutlierDetection;

namespace NodeGroups.Benchmarks.Overview;

/// <summary>Keeps the run of <see cref="GossipVersusBroadcast"/> short, and its table narrow.</summary>
internal sealed class OverviewConfig : ManualConfig
{
    public OverviewConfig()
    {
        // In a process of its own, each case would spend most of its time on compiling the library again.
        Job job = Job.Default.WithToolchain(InProcessEmitToolchain.Instance);
        if (!Sizes.IsDry)
        {
            // A message that has waited for repair is slow, but belongs to the result, so outliers stay. A case with
            // many of them takes more iterations, until its error is small enough.
            job = job
                .WithOutlierMode(OutlierMode.DontRemove)
                .WithIterationTime(TimeInterval.FromMilliseconds(100))
                .WithMinIterationCount(40)
                .WithMaxIterationCount(300)
                .WithMaxRelativeError(0.2)
                .WithWarmupCount(1)
                .WithMinInvokeCount(1)
                .WithUnrollFactor(1)
                .WithEvaluateOverhead(false)
                .WithGcForce(false);
        }

        AddJob(job.AsMutator());
        AddColumn(new RatioOfMeansColumn());
        AddColumn(new TagColumn("Upload", static _ => $"{GossipVersusBroadcast.Megabits} Mbit/s"));
        HideColumns(Column.StdDev, Column.Median, Column.P95, Column.Ratio, Column.RatioSD);
        HideColumns(Column.Gen0, Column.Gen1, Column.Gen2, Column.Allocated, Column.AllocRatio);
        SummaryStyle = SummaryStyle.Default.WithTimeUnit(TimeUnit.Millisecond);
    }
}
