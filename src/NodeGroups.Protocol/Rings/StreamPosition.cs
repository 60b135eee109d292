using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>A position in the stream of rumors that this node publishes in a group, with the running totals that flow
/// control needs.</summary>
/// <param name="Number">The sequence number of the rumor at this position.</param>
/// <param name="Bytes">The total size of the rumors up to this one, as send windows count it: with overhead, and with a
/// fixed size for a large payload.</param>
/// <param name="Share">The same total as a multiple of the retention limits: 1 is enough rumors to fill the
/// store.</param>
/// <param name="At">When the stream reached this position.</param>
internal readonly record struct StreamPosition(ulong Number, long Bytes, double Share, MonotonicTime At)
{
    /// <summary>Interpolates the position of a rumor between this position and a later one.</summary>
    public StreamPosition Interpolate(StreamPosition later, ulong number)
    {
        double part = (double)(number - Number) / (later.Number - Number);
        return new StreamPosition(
            number, Bytes + (long)(part * (later.Bytes - Bytes)), Share + (part * (later.Share - Share)), At + (part * (later.At - At)));
    }
}
