namespace NodeGroups.Transport;

/// <summary>Identifies a connection among those of the same two nodes, so that both ends keep the same one.</summary>
/// <param name="Dial">
/// Grows with each dial of a node. Starts at random, so that two processes do not use the same number. 0 if unknown.
/// </param>
/// <param name="Seen">The last dial of the other side that the dialler had accepted before this one.</param>
internal readonly record struct DialNumbers(ulong Dial, ulong Seen)
{
    /// <summary>Returns whether a connection replaces another one with the same node.</summary>
    /// <param name="old">The numbers of the open connection.</param>
    /// <param name="sameDialler">Whether the same side dialled both.</param>
    /// <param name="bySmallerId">Whether the node with the smaller id dialled the new one.</param>
    public bool Replaces(DialNumbers old, bool sameDialler, bool bySmallerId)
    {
        if (sameDialler)
        {
            return Dial == 0 || Dial >= old.Dial;
        }

        // A dialler that had accepted the old one has lost it. Otherwise both dialled at the same time.
        return bySmallerId || (Seen != 0 && Seen == old.Dial);
    }
}
