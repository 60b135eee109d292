namespace NodeGroups;

/// <summary>The kind of a <see cref="GossipMessage"/>.</summary>
public enum GossipMessageKind
{
    /// <summary>A duplicate of a rumor that this node already has. A new rumor is passed to
    /// <see cref="IGossipStrategy.OnRumor"/> instead.</summary>
    /// <remarks><see cref="GossipMessage.Value"/> is 1 if the copy was sent for a request, a graft or repair, and
    /// otherwise 0.</remarks>
    Payload = 1,

    /// <summary>The sender announces that it has a rumor, without sending the payload.</summary>
    Announce = 2,

    /// <summary>The sender requests a rumor. The node sends the rumor if it is still retained, and then notifies the
    /// strategy.</summary>
    Request = 3,

    /// <summary>The sender wants announcements from this node instead of payloads.</summary>
    Prune = 4,

    /// <summary>The sender wants payloads from this node again, starting with the given rumor. The node sends that
    /// rumor automatically.</summary>
    Graft = 5,

    /// <summary>The sender already had a rumor that this node sent.</summary>
    Feedback = 6,

    /// <summary>A digest of the sender's rumors. The node creates, reads and replies to digests
    /// automatically.</summary>
    Digest = 7,

    /// <summary>A timer that the strategy set on this node has expired. This kind is never sent over the
    /// network.</summary>
    Timer = 8,

    /// <summary>A message whose meaning the strategy defines, in <see cref="GossipMessage.Value"/>.</summary>
    Custom = 9,

    /// <summary>The sender asks this node to pause or resume publishing, because of slow subscribers. The node handles
    /// this kind itself, so strategies never send or receive it.</summary>
    Hold = 10,
}
