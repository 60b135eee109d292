using System.Globalization;
using BenchmarkDotNet.Columns;
using BenchmarkDotNet.Mathematics;
using BenchmarkDotNet.Reports;
using BenchmarkDotNet.Running;

namespace NodeGroups.Benchmarks.Overview;

/// <summary>Divides a row's mean by that of the broadcast. BenchmarkDotNet's own ratio is a mean of quotients, which
/// scatter raises, so that even the baseline gets more than 1.</summary>
internal sealed class RatioOfMeansColumn : BaselineCustomColumn
{
    public override string Id => nameof(RatioOfMeansColumn);

    public override string ColumnName => "Time/broadcast";

    public override string Legend => "Time until all members have a message, divided by that of the broadcast";

    public override int PriorityInCategory => 0;

    public override bool IsNumeric => true;

    public override UnitType UnitType => UnitType.Dimensionless;

    public override string GetValue(
        Summary summary,
        BenchmarkCase benchmarkCase,
        Statistics baseline,
        IReadOnlyDictionary<string, Metric> baselineMetrics,
        Statistics current,
        IReadOnlyDictionary<string, Metric> currentMetrics,
        bool isBaseline) => (current.Mean / baseline.Mean).ToString("0.00", CultureInfo.InvariantCulture);
}
