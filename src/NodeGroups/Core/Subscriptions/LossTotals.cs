using System.Runtime.CompilerServices;
using NodeGroups.Delivery;

namespace NodeGroups.Runtime;

/// <summary>Counts what a subscription has missed, and wakes those who watch it. Thread-safe.</summary>
/// <remarks>A watcher remembers the totals that it last saw, so nothing is queued for it.</remarks>
internal sealed class LossTotals
{
    private readonly Lock _lock = new();
    private TaskCompletionSource? _change;
    private Totals _totals;
    private bool _hasEnded;

    public long Lost => Read().Lost;

    public long Unreadable => Read().Unreadable;

    public void AddLost(long rumors) => Add(new Totals { Lost = rumors });

    public void AddDropped(long rumors) => Add(new Totals { Dropped = rumors });

    /// <summary>Counts an unreadable message.</summary>
    /// <returns>Their number so far.</returns>
    public long AddUnreadable() => Add(new Totals { Unreadable = 1 }).Unreadable;

    /// <summary>Records that messages may be missing which nobody can count.</summary>
    public void Warn(bool wasDeclaredDead) => Add(new Totals { Warnings = 1, OwnDeaths = wasDeclaredDead ? 1 : 0 });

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
        Totals seen = default;
        while (WhenChanged(seen) is { } changed)
        {
            cancellationToken.ThrowIfCancellationRequested();
            await changed.WaitAsync(cancellationToken).ConfigureAwait(false);
            Totals now = Read();
            if (now != seen)
            {
                yield return new LossReport
                {
                    Lost = now.Lost - seen.Lost,
                    Dropped = now.Dropped - seen.Dropped,
                    Unreadable = now.Unreadable - seen.Unreadable,
                    MayHaveLostMore = now.Warnings != seen.Warnings,
                    WasDeclaredDead = now.OwnDeaths != seen.OwnDeaths,
                };
                seen = now;
            }
        }
    }

    /// <summary>Returns a task that completes when the totals may differ from these; null if they never will.</summary>
    private Task? WhenChanged(Totals seen)
    {
        lock (_lock)
        {
            return _totals != seen ? Task.CompletedTask
                : _hasEnded ? null
                : (_change ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    private Totals Read()
    {
        lock (_lock)
        {
            return _totals;
        }
    }

    private Totals Add(Totals more)
    {
        lock (_lock)
        {
            _totals = new Totals(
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

    private readonly record struct Totals(long Lost, long Dropped, long Unreadable, long Warnings, long OwnDeaths);
}
