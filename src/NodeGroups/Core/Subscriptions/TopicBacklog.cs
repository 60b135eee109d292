namespace NodeGroups.Runtime;

/// <summary>The buffer sizes of one topic's subscriptions, which <see cref="BufferBudget"/> collects to decide which
/// unread messages to drop.</summary>
internal sealed class TopicBacklog
{
    private readonly List<(Subscription Subscription, BufferFootprint Footprint)> _readers = [];

    /// <summary>Gets the footprint of the longest buffer, or sets the footprint to which all have to shrink.</summary>
    public long Bytes { get; set; }

    /// <inheritdoc cref="BufferFootprint.Largest"/>
    public long Largest { get; private set; }

    public void Add(Subscription subscription)
    {
        BufferFootprint footprint = subscription.Footprint;
        _readers.Add((subscription, footprint));
        Bytes = Math.Max(Bytes, footprint.Total);
        Largest = Math.Max(Largest, footprint.Largest);
    }

    /// <summary>Returns the possible steps for freeing memory. Buffers share messages, so a message is freed only when
    /// all of them drop it. Each step therefore affects all readers with at least a certain lag.</summary>
    public IEnumerable<PruneStep> ListPruneSteps()
    {
        long rest = 0;
        foreach ((_, BufferFootprint footprint) in _readers.OrderBy(static reader => reader.Footprint.Lag))
        {
            if (footprint.Total > rest)
            {
                yield return new PruneStep(this, footprint.Lag, rest);
                rest = footprint.Total;
            }
        }
    }

    /// <summary>Drops the oldest messages of each buffer that exceeds <see cref="Bytes"/>.</summary>
    /// <returns>False if none does.</returns>
    public bool TryPrune()
    {
        bool hasPruned = false;
        foreach ((Subscription subscription, BufferFootprint footprint) in _readers)
        {
            if (footprint.Total > Bytes)
            {
                subscription.Prune(Bytes);
                hasPruned = true;
            }
        }

        return hasPruned;
    }

    /// <summary>One possible step for freeing memory: dropping the messages that only a topic's slowest readers
    /// need.</summary>
    /// <param name="Topic">The topic.</param>
    /// <param name="Lag">The smallest lag of the readers that lose messages.</param>
    /// <param name="Rest">The footprint that the other readers need.</param>
    internal readonly record struct PruneStep(TopicBacklog Topic, long Lag, long Rest);
}
