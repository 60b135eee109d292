using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>Continues the readers that wait for a rumor. Not thread-safe.</summary>
/// <remarks>The first one may run on the thread that has received the rumor, once that is free. Further ones get threads of
/// their own, because the first may block.</remarks>
/// <param name="buffer">What they read.</param>
/// <param name="readers">Watches whether the first one blocks; null if nothing does.</param>
internal sealed class ReaderWakeUp(RumorBuffer buffer, WokenReaders? readers) : IThreadPoolWorkItem
{
    private readonly TaskCompletionSource _first = new();
    private TaskCompletionSource? _others;
    private bool _hasFirst;
    private volatile bool _isRunning;
    private long? _takenAtLook;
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

    /// <summary>Returns whether the first reader has had a thread since the last call, and has taken no rumor. For one
    /// thread.</summary>
    public bool StillHoldsThread() => HoldsThreadSince(ref _takenAtLook);

    /// <summary>Returns the same for the watch's counts, which are a second apart. Its looks can follow each other at
    /// once, which is enough to add a thread, but not to blame a reader.</summary>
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
