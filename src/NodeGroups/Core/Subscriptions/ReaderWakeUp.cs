using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>Wakes the readers that wait on an empty subscription buffer when a message arrives or the subscription
/// ends. Not thread-safe.</summary>
/// <remarks>The first reader may run on the thread that received the message, once that thread is free. Further readers
/// are queued to the thread pool, because the first may block.</remarks>
/// <param name="buffer">The buffer that they read.</param>
/// <param name="readers">Detects whether the first reader blocks; null if detection is off.</param>
internal sealed class ReaderWakeUp(RumorBuffer buffer, WokenReaders? readers) : IThreadPoolWorkItem
{
    private readonly TaskCompletionSource _first = new();
    private TaskCompletionSource? _others;
    private bool _hasFirst;
    private volatile bool _isRunning;
    private long? _takenAtCheck;
    private long? _takenAtCount;

    public TopicKey Topic => buffer.Topic;

    /// <summary>Returns the task for a further reader.</summary>
    public Task AddReader()
    {
        if (_hasFirst)
        {
            return (_others ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }

        _hasFirst = true;
        return _first.Task;
    }

    /// <summary>Wakes all readers, but runs none within this call.</summary>
    public void Start()
    {
        _others?.SetResult();
        try
        {
            readers?.Add(this);
        }
        finally
        {
            // The buffer has released this object, so no later rumor would wake the reader.
            ThreadLease.Run(this);
        }
    }

    /// <summary>Returns whether the first reader has held a thread since the last call without taking a rumor. Only one
    /// thread may call it.</summary>
    public bool StillHoldsThread() => HoldsThreadSince(ref _takenAtCheck);

    /// <summary>Like <see cref="StillHoldsThread"/>, but for the counts of <see cref="PoolWatch"/>, which are a second
    /// apart. Its other checks can be close together, which justifies adding a thread but not logging a
    /// warning.</summary>
    public bool HoldsThreadSinceLastCount() => HoldsThreadSince(ref _takenAtCount);

    void IThreadPoolWorkItem.Execute()
    {
        _isRunning = true;
        try
        {
            _first.SetResult();
        }
        finally
        {
            readers?.Remove(this);
        }
    }

    private bool HoldsThreadSince(ref long? taken)
    {
        long? before = taken;
        taken = _isRunning ? buffer.Taken : null;
        return before is not null && before == taken;
    }
}
