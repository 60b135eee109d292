using Cluster.Nodes;
using Cluster.Reports;

namespace Cluster.Phases;

/// <summary>The results of the measured rumors of one group.</summary>
internal sealed class SpreadTally(RunContext context, SpreadGroup group)
{
    private const int MissesTolerated = 3;

    private readonly List<double> _lastDeliveries = [];
    private readonly List<double> _busiestSends = [];
    private double? _first;
    private NodeCounts _total = NodeCounts.None;
    private DeliveryFaults _faults = DeliveryFaults.None;
    private int _misses;
    private long _delivered;
    private int _measured;

    public SpreadGroup Group { get; } = group;

    public string Name { get; } = group switch
    {
        SpreadGroup.Broadcast => Strategies.Broadcast,
        SpreadGroup.Tree => "tree",
        _ => $"gossip ({context.Arguments.StrategyName})",
    };

    /// <summary>Gets a value indicating whether too many rumors were missed to continue.</summary>
    public bool IsHopeless => _misses > MissesTolerated;

    /// <summary>Gets the statistics so far; null before the first measured rumor.</summary>
    public SpreadReport? Report { get; private set; }

    /// <summary>Adds the time of the very first rumor.</summary>
    public void NoteFirst(double lastDelivery) => _first = Statistics.Round(lastDelivery);

    /// <summary>Adds a rumor that did not reach every node.</summary>
    public void Miss(int delivered, bool measured)
    {
        _misses++;
        _delivered += measured ? delivered : 0;
        _measured += measured ? 1 : 0;
    }

    /// <summary>Adds a measured rumor that reached every node, and its cost for each node.</summary>
    public void Note(double lastDelivery, NodeCounts[] spent)
    {
        _measured++;
        _delivered += spent.Length;
        _lastDeliveries.Add(lastDelivery);
        _total = spent.Aggregate(_total, (sum, counts) => sum + counts);
        _busiestSends.Add(spent.Max(counts => counts.PayloadsSent));
        NoteFaults(_total);
    }

    /// <summary>Completes the report with the counters of the whole measurement, and records any problems.</summary>
    public void End(NodeCounts all)
    {
        NoteFaults(all);
        SpreadReport report = Report!;
        if (report.Coverage < 1 || _misses > 0)
        {
            context.Problems.Add($"{Name}: {report.Delivered} of {report.Expected} deliveries");
        }

        if (report.DuplicateDeliveries > 0)
        {
            context.Problems.Add($"{Name}: {report.DuplicateDeliveries} duplicate deliveries");
        }

        if (report.OutOfOrder > 0)
        {
            context.Problems.Add($"{Name}: {report.OutOfOrder} messages out of order");
        }

        context.Log.Done(
            $"{report.Rumors} messages sent to all nodes by {Name}: {report.Delivered} of {report.Expected} arrived");
    }

    private void NoteFaults(NodeCounts counts)
    {
        _faults = counts.FaultsOf(Group);
        Report = CreateReport();
    }

    private SpreadReport CreateReport()
    {
        long expected = (long)_measured * context.Nodes.Count;
        long received = _total.Delivered - _total.Published;
        return new SpreadReport
        {
            Rumors = _measured,
            Requested = context.Arguments.Rumors,
            Expected = expected,
            Delivered = _delivered,
            Coverage = expected == 0 ? 0 : (double)_delivered / expected,
            OutOfOrder = _faults.OutOfOrder,
            DuplicateDeliveries = (int)_faults.Duplicates,
            LastDeliveryMsP50 = Statistics.Percentile(_lastDeliveries, 0.5),
            LastDeliveryMsP99 = Statistics.Percentile(_lastDeliveries, 0.99),
            PayloadsPerDelivery = received == 0 ? null : Statistics.Round((double)_total.PayloadsReceived / received),
            MaxSendsPerNode = (long)_busiestSends.DefaultIfEmpty().Max(),
            BusiestSendsP50 = Statistics.Percentile(_busiestSends, 0.5),
            ConnectionsOpened = _total.Dialled,
            FirstMs = _first,
        };
    }
}
