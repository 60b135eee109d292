using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>How much this node had published in a group up to one of its rumors.</summary>
/// <param name="Number">The rumor's number.</param>
/// <param name="Bytes">The bytes that this takes on a link.</param>
/// <param name="Share">The part of the retention that it takes.</param>
/// <param name="At">When the stream was there.</param>
internal readonly record struct StreamPlace(ulong Number, long Bytes, double Share, MonotonicTime At)
{
    /// <summary>Interpolates the place of a rumor between this one and a later one.</summary>
    public StreamPlace Towards(StreamPlace later, ulong number)
    {
        double part = (double)(number - Number) / (later.Number - Number);
        return new StreamPlace(
            number, Bytes + (long)(part * (later.Bytes - Bytes)), Share + (part * (later.Share - Share)), At + (part * (later.At - At)));
    }
}
