using System.Runtime.CompilerServices;
using NodeGroups.Delivery;

namespace NodeGroups.Runtime;

/// <summary>Counts the messages that a subscription has missed, and wakes the readers of its loss reports.
/// Thread-safe.</summary>
/// <remarks>Each reader remembers the totals that it last saw, so no reports are queued.</remarks>
internal sealed class LossTotals
{
    private readonly Lock _lock = new();
    private TaskCompletionSource? _change;
    private LossCounts _totals;
    private bool _hasEnded;

    public long Lost => Read().Lost;

    public long Unreadable => Read().Unreadable;

    public void AddLost(long rumors) => Add(new LossCounts { Lost = rumors });

    public void AddDropped(long rumors) => Add(new LossCounts { Dropped = rumors });

    /// <summary>Counts an unreadable message.</summary>
    /// <returns>The total number of unreadable messages.</returns>
    public long AddUnreadable() => Add(new LossCounts { Unreadable = 1 }).Unreadable;

    /// <summary>Records that an unknown number of messages may be missing.</summary>
    public void Warn(bool wasDeclaredDead) => Add(new LossCounts { Warnings = 1, OwnDeaths = wasDeclaredDead ? 1 : 0 });

    /// <summary>Ends the streams of all watchers, after their last report.</summary>
    public void End()
    {
        lock (_lock)
        {
            _hasEnded = true;
            Signal();
        }
    }

    /// <inheritdoc cref="ISubscription{T}.WatchLossAsync"/>
    public async IAsyncEnumerable<LossReport> WatchAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        LossCounts seen = default;
        while (WhenChanged(seen) is { } changed)
        {
            cancellationToken.ThrowIfCancellationRequested();
            await changed.WaitAsync(cancellationToken).ConfigureAwait(false);
            LossCounts now = Read();
            if (now != seen)
            {
                yield return now.ReportSince(seen);
                seen = now;
            }
        }
    }

    /// <summary>Returns a task that completes when the totals may differ from <paramref name="seen"/>; null if they
    /// never will.</summary>
    public Task? WhenChanged(LossCounts seen)
    {
        lock (_lock)
        {
            return _totals != seen ? Task.CompletedTask
                : _hasEnded ? null
                : (_change ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    public LossCounts Read()
    {
        lock (_lock)
        {
            return _totals;
        }
    }

    private LossCounts Add(LossCounts more)
    {
        lock (_lock)
        {
            _totals = new LossCounts(
                _totals.Lost + more.Lost,
                _totals.Dropped + more.Dropped,
                _totals.Unreadable + more.Unreadable,
                _totals.Warnings + more.Warnings,
                _totals.OwnDeaths + more.OwnDeaths);
            Signal();
            return _totals;
        }
    }

    private void Signal()
    {
        _change?.SetResult();
        _change = null;
    }
}
