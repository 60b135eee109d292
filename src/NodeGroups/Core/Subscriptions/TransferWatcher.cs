using System.Diagnostics.CodeAnalysis;

namespace NodeGroups.Runtime;

/// <summary>Queues the progress of large-message transfers for one reader. A slow reader gets only the latest state of
/// each transfer.</summary>
internal sealed class TransferWatcher(TransferTable table) : Watcher<TransferProgress>, IDisposable
{
    /// <summary>How many transfers may wait for a slow reader before the oldest is skipped.</summary>
    public const int Limit = 4096;

    private readonly Queue<RumorId> _order = new();
    private readonly Dictionary<RumorId, TransferProgress> _latest = [];

    public void Offer(TransferProgress progress)
    {
        using (Lock.EnterScope())
        {
            if (!_latest.ContainsKey(progress.Rumor))
            {
                if (_order.Count >= Limit)
                {
                    _latest.Remove(_order.Dequeue());
                }

                _order.Enqueue(progress.Rumor);
            }

            _latest[progress.Rumor] = progress;
            Signal();
        }
    }

    public void Dispose() => table.Unwatch(this);

    protected override bool TryTake([NotNullWhen(true)] out TransferProgress? change)
    {
        change = null;
        return _order.TryDequeue(out RumorId rumor) && _latest.Remove(rumor, out change);
    }
}
