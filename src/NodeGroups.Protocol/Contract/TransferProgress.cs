namespace NodeGroups;

/// <summary>An immutable snapshot of the progress of a large message's transfer on one node.</summary>
/// <param name="Rumor">The ID of the message. For an outgoing transfer, its origin is this node.</param>
/// <param name="Topic">The topic, or the method of a call without replies.</param>
/// <param name="TotalBytes">The size of the message, in bytes.</param>
/// <param name="DoneBytes">For an incoming transfer, the number of valid bytes received. For an outgoing transfer, the
/// number of bytes sent at least once. Members forward chunks to each other, so this number does not show whether any
/// member has the whole message.</param>
/// <param name="State">The state of the transfer.</param>
/// <param name="IsOutgoing">Whether this node published the message.</param>
public sealed record TransferProgress(
    RumorId Rumor, string Topic, long TotalBytes, long DoneBytes, TransferState State, bool IsOutgoing)
{
    /// <summary>Returns a string for logs.</summary>
    /// <returns>For example <c>orders/1f2e3d4c#17 blobs: 65536 of 16777216 bytes, Running</c>.</returns>
    public override string ToString() => FormattableString.Invariant(
        $"{Rumor} {Topic}: {DoneBytes} of {TotalBytes} bytes, {State}");
}
