using BenchmarkDotNet.Analysers;
using BenchmarkDotNet.Reports;

namespace NodeGroups.Benchmarks.Overview;

/// <summary>Leaves out an analyser's remarks on the scatter of <see cref="GossipVersusBroadcast"/>. Random routes scatter
/// by nature, which the column Error shows, and a remark on each row would push the table off the screen.</summary>
internal sealed class ScatterRemarks(IAnalyser inner) : IAnalyser
{
    public string Id => inner.Id;

    /// <summary>Wraps an analyser if it remarks on scatter.</summary>
    public static IAnalyser Filter(IAnalyser analyser) =>
        analyser is OutliersAnalyser or MultimodalDistributionAnalyzer or MinIterationTimeAnalyser
            ? new ScatterRemarks(analyser)
            : analyser;

    public IEnumerable<Conclusion> Analyse(Summary summary) => inner.Analyse(summary)
        .Where(remark => remark.Report?.BenchmarkCase.Descriptor.Type != typeof(GossipVersusBroadcast));
}
