namespace NodeGroups.Simulation;

/// <summary>
/// Queues the frames and signals that wait for a busy simulated process, which handles them in batches.
/// </summary>
/// <remarks>A batch has up to 64 of the items that are waiting when it starts.</remarks>
internal sealed class Inbox
{
    private const int BatchLimit = 64;

    private readonly Queue<object> _waiting = new();
    private int _leftInBatch;

    public int Count => _waiting.Count;

    public bool IsInBatch => _leftInBatch > 0;

    public void Add(object arrival) => _waiting.Enqueue(arrival);

    /// <summary>Starts a batch unless one is in progress.</summary>
    public void EnsureBatch()
    {
        if (!IsInBatch)
        {
            _leftInBatch = Math.Min(_waiting.Count, BatchLimit);
        }
    }

    /// <summary>Takes the next arrival of the current batch.</summary>
    public object Take()
    {
        _leftInBatch--;
        return _waiting.Dequeue();
    }
}
