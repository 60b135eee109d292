using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Decides when the gossip that has gathered in the machine leaves. For the loop alone.</summary>
/// <remarks>It leaves at the end of each batch. But a publisher in a loop makes a batch of each message. Then it leaves
/// when the thread pool gets to it: at once on an idle machine, in ever longer runs on a busy one.</remarks>
internal sealed class GossipFlush(INodeLoop loop, LoopGuard guard) : ILoopInput, IThreadPoolWorkItem
{
    /// <summary>A publication that follows so soon belongs to a burst.</summary>
    private static readonly TimeSpan s_burstPause = TimeSpan.FromMicroseconds(200);

    private MonotonicTime _burstEnd;
    private bool _isScheduled;

    /// <summary>Gets or sets a value indicating whether this batch has let a waiting publication pass. Its publisher
    /// is likely to go on with a burst, which should leave as one run.</summary>
    public bool HasResumed { get; set; }

    /// <summary>Ends a batch.</summary>
    /// <param name="machine">The machine.</param>
    /// <param name="effects">Receives the effects.</param>
    /// <param name="isPublication">Whether the last input was a publication.</param>
    public void EndBatch(NodeMachine machine, IEffects effects, bool isPublication)
    {
        bool hasResumed = HasResumed && !isPublication;
        HasResumed = false;
        if (!machine.HasUnsent || ((isPublication || hasResumed) && _isScheduled))
        {
            return;
        }

        if (hasResumed || (isPublication && loop.BatchStarted < _burstEnd))
        {
            _isScheduled = true;
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
            return;
        }

        machine.Flush(effects);
        _burstEnd = isPublication ? loop.Now + s_burstPause : _burstEnd;
    }

    public void Enter(NodeMachine machine, MonotonicTime now, IEffects effects)
    {
        _isScheduled = false;
        machine.Flush(effects);
        _burstEnd = loop.Now + s_burstPause;
    }

    void IThreadPoolWorkItem.Execute()
    {
        try
        {
            loop.Post(this, ReadTime.Now);
        }
        catch (Exception exception)
        {
            // What has gathered leaves with the next batch.
            Volatile.Write(ref _isScheduled, false);
            guard.Report("sending queued messages", exception);
        }
    }
}
