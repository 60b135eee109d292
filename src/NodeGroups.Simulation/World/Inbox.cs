namespace NodeGroups.Simulation;

/// <summary>The frames and signals that wait for a busy process, oldest first.</summary>
/// <remarks>A batch consists of what waits when it begins. Later arrivals belong to a later batch.</remarks>
internal sealed class Inbox
{
    private const int BatchLimit = 64;

    private readonly Queue<object> _waiting = new();
    private int _leftInBatch;

    public int Count => _waiting.Count;

    /// <summary>Gets a value indicating whether a batch has begun and is not finished.</summary>
    public bool IsInBatch => _leftInBatch > 0;

    public void Add(object arrival) => _waiting.Enqueue(arrival);

    /// <summary>Begins a batch unless one is under way.</summary>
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
