using NodeGroups.Delivery;
using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>
/// Decides when to call a subscriber's <c>OnLoss</c> callback after messages were missed. One loop that reads messages
/// and one loop that reports losses may use it.
/// </summary>
/// <remarks>
/// Messages that were queued at the time of a loss can be older than the data that <c>OnLoss</c> reloads, and would
/// overwrite that data. Waiting for them first could take minutes. So <c>OnLoss</c> is called at once, and again after
/// those messages are processed. The loss is pending until that second call succeeds.
/// </remarks>
internal sealed class PendingLoss(Subscription subscription)
{
    private static readonly TimeSpan s_firstRetryDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_longestRetryDelay = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();

    /// <summary>The counts that were reported to the latest call.</summary>
    private LossCounts _reported;

    /// <summary>The counts that were reported to the latest successful call.</summary>
    private LossCounts _handled;
    private TimeSpan _retryDelay = s_firstRetryDelay;
    private long _messagesDone;
    private long _endOfBacklog;

    /// <summary>
    /// The number of loss warnings raised only to trigger the second call. They must not trigger a third.
    /// </summary>
    private long _repetitions;

    /// <summary>The counts without those warnings, as of the latest call.</summary>
    private LossCounts _realLosses;

    /// <summary>Waits until a call is due.</summary>
    /// <returns>False if the subscription has ended.</returns>
    public async Task<bool> WaitAsync(CancellationToken stop)
    {
        while (subscription.Missed.WhenChanged(_handled) is { } changed)
        {
            stop.ThrowIfCancellationRequested();
            await changed.WaitAsync(stop).ConfigureAwait(false);
            _reported = subscription.Missed.Read();
            if (_reported != _handled)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns the report for a call that starts now.</summary>
    public LossReport Take()
    {
        lock (_lock)
        {
            _reported = subscription.Missed.Read();
            LossCounts real = _reported with { Warnings = _reported.Warnings - _repetitions };
            if (real != _realLosses)
            {
                _realLosses = real;
                _endOfBacklog = subscription.EndOfBacklog;
            }

            return _reported.ReportSince(_handled);
        }
    }

    public void OnHandled()
    {
        _handled = _reported;
        _retryDelay = s_firstRetryDelay;
    }

    /// <returns>The pause before the next call.</returns>
    public TimeSpan OnFailed()
    {
        TimeSpan pause = _retryDelay;
        _retryDelay = TimeSpan.Min(2 * pause, s_longestRetryDelay);
        return pause;
    }

    public void OnMessageDone()
    {
        lock (_lock)
        {
            if (++_messagesDone == _endOfBacklog)
            {
                _repetitions++;
                subscription.WarnOfLoss(wasDeclaredDead: false);
            }
        }
    }
}
