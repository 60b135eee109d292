namespace NodeGroups.Runtime;

/// <summary>Tracks the progress of this node's large-message transfers in a group, and passes it to the readers that
/// watch it. Thread-safe.</summary>
internal sealed class TransferTable
{
    private readonly LoopLock _lock = new();
    private readonly Dictionary<RumorId, TransferProgress> _running = [];
    private readonly List<TransferWatcher> _watchers = [];
    private bool _ended;

    public void Publish(TransferProgress progress)
    {
        using (_lock.EnterScope())
        {
            if (progress.State is TransferState.Completed or TransferState.Dropped)
            {
                _running.Remove(progress.Rumor);
            }
            else
            {
                _running[progress.Rumor] = progress;
            }

            foreach (TransferWatcher watcher in _watchers)
            {
                watcher.Offer(progress);
            }
        }
    }

    /// <summary>The transfers of payloads published here that other members have not completed.</summary>
    public IReadOnlyList<TransferProgress> Outgoing
    {
        get
        {
            using (_lock.EnterScope())
            {
                return [.. _running.Values.Where(static progress => progress.IsOutgoing)];
            }
        }
    }

    public TransferWatcher Watch()
    {
        using (_lock.EnterScope())
        {
            TransferWatcher watcher = new(this);
            foreach (TransferProgress progress in _running.Values)
            {
                watcher.Offer(progress);
            }

            if (_ended)
            {
                watcher.End();
            }
            else
            {
                _watchers.Add(watcher);
            }

            return watcher;
        }
    }

    public void Unwatch(TransferWatcher watcher)
    {
        using (_lock.EnterScope())
        {
            _watchers.Remove(watcher);
        }
    }

    public void End()
    {
        using (_lock.EnterScope())
        {
            _ended = true;
            foreach (TransferWatcher watcher in _watchers)
            {
                watcher.End();
            }

            _watchers.Clear();
        }
    }
}
