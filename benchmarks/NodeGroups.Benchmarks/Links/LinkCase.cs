using NodeGroups.Benchmarks.Backplanes;
using NodeGroups.Benchmarks.Carriers;

namespace NodeGroups.Benchmarks.Links;

/// <summary>One measurement on limited links, in a cluster that has just started.</summary>
/// <param name="Nodes">The number of nodes.</param>
/// <param name="Carrier">How messages travel.</param>
/// <param name="Bytes">The size of a message.</param>
/// <param name="Upload">The bytes a second that each node can send, or that pass between two sites.</param>
/// <param name="RoundTrip">The round trip in the test cluster.</param>
/// <param name="Time">For how long a stream is published.</param>
/// <param name="WarmUpStreams">The most streams before the measured one.</param>
internal sealed record LinkCase(
    int Nodes, CarrierKind Carrier, int Bytes, long Upload, TimeSpan RoundTrip, TimeSpan Time, int WarmUpStreams)
{
    private const int Singles = 5;
    private static readonly TimeSpan s_rest = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_betweenSingles = TimeSpan.FromMilliseconds(100);

    /// <summary>Gets a value indicating whether half of the nodes are at another site, and only the link to it is
    /// limited.</summary>
    public bool HasTwoSites { get; init; }

    /// <summary>Gets a value indicating whether the nodes know their site as their zone.</summary>
    public bool HasZones { get; init; }

    /// <summary>Gets a stream. Its count is limited, because a publisher of large messages could queue far more than
    /// its link carries in that time.</summary>
    private Series Stream => new(Bytes, Math.Max(2, (long)(Upload * Time.TotalSeconds / Bytes)), Time);

    public async Task<LinkResult> MeasureAsync(Party party, TimeProvider clock)
    {
        await party.OpenAsync();
        await Task.Delay(s_rest, clock);
        LinkWarmUp? warmUp = null;
        if (WarmUpStreams > 0)
        {
            warmUp = await WarmUpAsync(party);
            await Task.Delay(s_rest, clock);
        }

        LinkFigures running = await MeasurePhaseAsync(party, clock);
        await Task.Delay(s_rest, clock);
        party.FreezeOne();
        LinkFigures stopped = await MeasurePhaseAsync(party, clock);
        double laterShare = ShareOf(await party.CarryAsync(Stream));
        return new LinkResult(warmUp, running, stopped, laterShare);
    }

    /// <summary>Repeats the stream until the processes hardly compile any more. Until then, their compilers share the
    /// cores of one machine, which they do in no deployment.</summary>
    public async Task<LinkWarmUp> WarmUpAsync(Party party)
    {
        List<double> shares = [];
        bool hasSettled = false;
        while (!hasSettled && shares.Count < WarmUpStreams)
        {
            Usage before = await party.GetUsageAsync();
            Passage stream = await party.CarryAsync(Stream);
            Usage after = await party.GetUsageAsync();
            shares.Add(ShareOf(stream));
            hasSettled = Compilation.HasSettled(after.CompiledMethods - before.CompiledMethods, Nodes, stream.Time);
        }

        return new LinkWarmUp(shares[0], shares.Count, hasSettled);
    }

    private double ShareOf(Passage stream) => (double)stream.Count * Bytes / stream.Time.TotalSeconds / Upload;

    private async Task<LinkFigures> MeasurePhaseAsync(Party party, TimeProvider clock)
    {
        Usage atStart = await party.GetUsageAsync();
        List<double> singles = [];
        while (singles.Count < Singles && singles.Sum() < s_rest.TotalMilliseconds)
        {
            singles.Add((await party.CarryAsync(new Series(Bytes, 1, TimeSpan.MaxValue))).Time.TotalMilliseconds);
            await Task.Delay(s_betweenSingles, clock);
        }

        Usage before = await party.GetUsageAsync();
        Passage stream = await party.CarryAsync(Stream);
        Usage after = await party.GetUsageAsync();
        double published = (double)stream.Count * Bytes;
        return new LinkFigures(
            singles.Median(),
            ShareOf(stream),
            stream.Time.TotalSeconds,
            (after.BytesSent - before.BytesSent) / published / (Nodes - 1),
            after.FailedProbes - atStart.FailedProbes);
    }
}

/// <summary>The figures of the warm-up if there was one, with all members running, and with one that has just been
/// stopped; and the share of a further stream after that.</summary>
internal sealed record LinkResult(LinkWarmUp? WarmUp, LinkFigures Running, LinkFigures OneStopped, double LaterShare)
{
    /// <summary>Gets the seconds that the first stream after the stop has lost, compared with the later one.</summary>
    public double Wait => Math.Max(0, OneStopped.Seconds * (1 - (OneStopped.Share / LaterShare)));
}

/// <param name="ColdShare">What each member receives of the first stream, as a share of the link.</param>
/// <param name="Streams">The number of streams.</param>
/// <param name="HasSettled">False if the processes still compiled during the last of them.</param>
internal sealed record LinkWarmUp(double ColdShare, int Streams, bool HasSettled);

/// <param name="SingleMilliseconds">The median time until all members have a single message.</param>
/// <param name="Share">What each member receives of a stream, as a share of the link.</param>
/// <param name="Seconds">The time of that stream.</param>
/// <param name="Traffic">The bytes that all nodes send for the stream, as a multiple of one copy for each.</param>
/// <param name="FailedProbes">The probes without an answer in time.</param>
internal sealed record LinkFigures(double SingleMilliseconds, double Share, double Seconds, double Traffic, long FailedProbes);
