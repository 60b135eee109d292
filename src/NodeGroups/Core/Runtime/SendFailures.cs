using Microsoft.Extensions.Logging;
using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>Counts the exceptions that occur while frames are sent, and logs them at a limited rate.
/// Thread-safe.</summary>
/// <param name="logger">The node's log.</param>
/// <param name="time">The clock.</param>
/// <param name="dials">Records a custom transport's exception as the reason why the peer is unreachable.</param>
internal sealed class SendFailures(ILogger logger, TimeProvider time, DialProblems dials)
{
    private readonly RateLimitedLog _log = new(
        time, left => NodeLog.NoticesLeftOut(logger, left, "failed sends"), limit: 1, TimeSpan.FromSeconds(10));

    private long _count;
    private volatile bool _isClosing;

    public long Count => Volatile.Read(ref _count);

    /// <summary>Ends the logging. The loop outlives the transport, which may throw once it is being disposed.</summary>
    public void OnClosing() => _isClosing = true;

    public void Record(NodeAddress to, Exception exception)
    {
        Interlocked.Increment(ref _count);
        if (_isClosing)
        {
            return;
        }

        dials.Record(to, exception);
        if (_log.TryAcquire())
        {
            NodeLog.SendFailed(logger, to, exception);
        }
    }
}
