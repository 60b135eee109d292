namespace NodeGroups.Transport;

/// <summary>The numbers by which a handshake identifies and orders dials (connection attempts). If two nodes have two
/// connections, these numbers let both ends keep the same connection.</summary>
/// <param name="Dial">The number of this dial; 0 if unknown. Each node counts its dials from a random start, so that
/// two processes use different numbers.</param>
/// <param name="Seen">The number of the last dial in the opposite direction that the dialling node had accepted; 0 for
/// none.</param>
internal readonly record struct DialNumbers(ulong Dial, ulong Seen)
{
    /// <summary>Returns whether this new connection replaces an open connection to the same node.</summary>
    /// <param name="old">The numbers of the open connection.</param>
    /// <param name="sameDialler">Whether the same side dialled both.</param>
    /// <param name="bySmallerId">Whether the node with the smaller id dialled the new connection.</param>
    public bool Replaces(DialNumbers old, bool sameDialler, bool bySmallerId)
    {
        if (sameDialler)
        {
            return Dial == 0 || Dial >= old.Dial;
        }

        // If the dialler had accepted the old connection and still dials, it has lost that connection. Otherwise both
        // nodes dialled at the same time, and the smaller id wins.
        return bySmallerId || (Seen != 0 && Seen == old.Dial);
    }
}
