namespace NodeGroups.Runtime;

/// <summary>The memory that a subscription's <see cref="RumorBuffer"/> keeps in use, in bytes. Buffers of the same
/// topic share this memory.</summary>
/// <param name="Total">The size of all entries, including their payloads.</param>
/// <param name="Largest">The size of the largest entry; 0 if all are below 1 MiB.</param>
/// <param name="Pruned">The bytes that <see cref="BufferBudget"/> has dropped since the buffer was last empty.</param>
internal readonly record struct BufferFootprint(long Total, long Largest, long Pruned)
{
    /// <summary>Gets how far the reader would be behind without the budget.</summary>
    public long Lag => Total + Pruned;
}
