namespace NodeGroups.Runtime;

/// <summary>The memory that a <see cref="RumorBuffer"/> takes, in bytes.</summary>
/// <param name="Own">Its entries, and its copies of runs.</param>
/// <param name="Shared">The payloads of single rumors, which other subscriptions of the topic hold, too.</param>
/// <param name="Largest">The largest of those; 0 if none is worth counting.</param>
/// <param name="Pruned">What the budget has dropped since the reader last caught up.</param>
internal readonly record struct BufferFootprint(long Own, long Shared, long Largest, long Pruned)
{
    public long Total => Own + Shared;

    /// <summary>Gets how far the reader would be behind without the budget.</summary>
    public long Lag => Total + Pruned;
}
