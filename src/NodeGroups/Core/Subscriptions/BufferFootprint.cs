namespace NodeGroups.Runtime;

/// <summary>The memory that a <see cref="RumorBuffer"/> keeps in use, in bytes. The buffers of one topic share
/// it.</summary>
/// <param name="Total">Its entries with their payloads.</param>
/// <param name="Largest">The largest of those; 0 if none is worth counting.</param>
/// <param name="Pruned">What the budget has dropped since the reader last caught up.</param>
internal readonly record struct BufferFootprint(long Total, long Largest, long Pruned)
{
    /// <summary>Gets how far the reader would be behind without the budget.</summary>
    public long Lag => Total + Pruned;
}
