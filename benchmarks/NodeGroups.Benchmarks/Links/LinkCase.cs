using NodeGroups.Benchmarks.Backplanes;
using NodeGroups.Benchmarks.Carriers;

namespace NodeGroups.Benchmarks.Links;

/// <summary>One measurement on limited links, in a cluster that has just started.</summary>
/// <param name="Nodes">The number of nodes.</param>
/// <param name="Carrier">How messages travel.</param>
/// <param name="Bytes">The size of a message.</param>
/// <param name="Upload">The bytes a second that each node can send.</param>
/// <param name="RoundTrip">The round trip in the test cluster.</param>
/// <param name="Time">For how long a stream is published.</param>
internal sealed record LinkCase(
    int Nodes, CarrierKind Carrier, int Bytes, long Upload, TimeSpan RoundTrip, TimeSpan Time)
{
    private const int Singles = 5;
    private static readonly TimeSpan s_rest = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_betweenSingles = TimeSpan.FromMilliseconds(100);

    public async Task<LinkResult> MeasureAsync(Party party, TimeProvider clock)
    {
        await party.OpenAsync();
        await Task.Delay(s_rest, clock);
        LinkFigures running = await MeasurePhaseAsync(party, clock);
        await Task.Delay(s_rest, clock);
        party.FreezeOne();
        return new LinkResult(running, await MeasurePhaseAsync(party, clock));
    }

    private async Task<LinkFigures> MeasurePhaseAsync(Party party, TimeProvider clock)
    {
        Usage atStart = await party.GetUsageAsync();
        List<double> singles = [];
        while (singles.Count < Singles && singles.Sum() < s_rest.TotalMilliseconds)
        {
            singles.Add((await party.CarryAsync(new Series(Bytes, 1, TimeSpan.MaxValue))).Time.TotalMilliseconds);
            await Task.Delay(s_betweenSingles, clock);
        }

        // A publisher of large messages could queue far more than its link carries in that time.
        long most = Math.Max(2, (long)(Upload * Time.TotalSeconds / Bytes));
        Usage before = await party.GetUsageAsync();
        Passage stream = await party.CarryAsync(new Series(Bytes, most, Time));
        Usage after = await party.GetUsageAsync();
        double published = (double)stream.Count * Bytes;
        return new LinkFigures(
            singles.Median(),
            published / stream.Time.TotalSeconds / Upload,
            (after.BytesSent - before.BytesSent) / published / (Nodes - 1),
            after.FailedProbes - atStart.FailedProbes);
    }
}

/// <summary>The figures with all members running, and with one that has just been stopped.</summary>
internal sealed record LinkResult(LinkFigures Running, LinkFigures OneStopped);

/// <param name="SingleMilliseconds">The median time until all members have a single message.</param>
/// <param name="Share">What each member receives of a stream, as a share of the link.</param>
/// <param name="Traffic">The bytes that all nodes send for the stream, as a multiple of one copy for each.</param>
/// <param name="FailedProbes">The probes without an answer in time.</param>
internal sealed record LinkFigures(double SingleMilliseconds, double Share, double Traffic, long FailedProbes);
