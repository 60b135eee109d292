namespace NodeGroups.Delivery;

/// <summary>The order in which a member receives the messages of a group.</summary>
public enum MessageOrder
{
    /// <summary>The messages of one publisher on one topic arrive in the order in which it published them. A message
    /// waits until the earlier ones have arrived or are reported as lost. There is no order between publishers.</summary>
    Publisher = 0,

    /// <summary>Each message is delivered as soon as it arrives, so it can overtake earlier ones.</summary>
    Arrival = 1,
}
