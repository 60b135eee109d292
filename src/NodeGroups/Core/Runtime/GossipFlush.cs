using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Decides when to send the gossip that the protocol's state machine has queued. Only the node's loop may use
/// it.</summary>
/// <remarks>Gossip is normally sent when the loop ends a batch of inputs. But a publisher in a tight loop causes one
/// batch per message, and would get one frame per message. So during a burst, the flush is queued to the thread pool.
/// An idle pool runs it at once, and a busy pool runs it later, when more messages can share a frame.</remarks>
internal sealed class GossipFlush(INodeLoop loop, LoopGuard guard) : ILoopInput, IThreadPoolWorkItem
{
    /// <summary>A publication within this time after the last flush belongs to a burst.</summary>
    private static readonly TimeSpan s_burstInterval = TimeSpan.FromMicroseconds(200);

    private MonotonicTime _burstEnd;
    private bool _isScheduled;

    /// <summary>Gets or sets whether this batch has released a waiting publisher. That publisher is likely to continue
    /// with a burst, which should be sent as one run.</summary>
    public bool HasResumed { get; set; }

    /// <summary>Sends the queued gossip at the end of a batch, or schedules the send.</summary>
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
        _burstEnd = isPublication ? loop.Now + s_burstInterval : _burstEnd;
    }

    public void Enter(NodeMachine machine, MonotonicTime now, IEffects effects)
    {
        _isScheduled = false;
        machine.Flush(effects);
        _burstEnd = loop.Now + s_burstInterval;
    }

    void IThreadPoolWorkItem.Execute()
    {
        try
        {
            loop.Post(this, ReadScheduling.Now);
        }
        catch (Exception exception)
        {
            // The next batch sends the queued gossip.
            Volatile.Write(ref _isScheduled, false);
            guard.Report("sending queued messages", exception);
        }
    }
}
