using Microsoft.Extensions.Logging;
using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>The metrics and log entries (1220 to 1229) of one subscriber. Never throws. Thread-safe.</summary>
internal sealed partial class SubscriberDiagnostics
{
    private const long NoCall = long.MinValue;

    /// <summary>A call that takes longer probably awaits something without a timeout.</summary>
    private static readonly TimeSpan s_longCall = TimeSpan.FromMinutes(1);

    private readonly NodeRuntime _runtime;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly RateLimitedLog _logLimit;
    private readonly string _topic;
    private readonly string _service;
    private long _callStart = NoCall;
    private bool _isOnLoss;

    public SubscriberDiagnostics(NodeContext context, string topic, Type service)
    {
        _runtime = context.Runtime;
        _time = context.Options.TimeProvider;
        _logger = context.Logger;
        _topic = topic;
        _service = ExceptionText.NameOf(service);
        _logLimit = new RateLimitedLog(context.Options.TimeProvider, count => LogLeftOut(_logger, count, _service, _topic));
    }

    public void OnCallStarted(bool isOnLoss)
    {
        _isOnLoss = isOnLoss;
        Volatile.Write(ref _callStart, _time.GetTimestamp());
    }

    public void OnCallEnded() => Volatile.Write(ref _callStart, NoCall);

    /// <summary>
    /// Logs each hanging call once. It polls, because a timer per call would cost more than a quick message.
    /// </summary>
    public async Task WatchCallsAsync(Func<int> countUnread, CancellationToken stop)
    {
        long named = NoCall;
        while (true)
        {
            long start = Volatile.Read(ref _callStart);
            TimeSpan left = start == NoCall || start == named ? s_longCall : s_longCall - _time.GetElapsedTime(start);
            if (left > TimeSpan.Zero)
            {
                await Task.Delay(left + TimeSpan.FromMilliseconds(1), _time, stop).ConfigureAwait(false);
            }
            else
            {
                named = start;
                LogHangs(_logger, _service, _topic, _isOnLoss ? "OnLoss" : "a message", countUnread());
            }
        }
    }

    public void OnMessageFailed(RumorId message, Exception exception)
    {
        RuntimeDiagnostics.SubscriberFailed(_runtime.MetricTag, _topic);
        if (_logLimit.TryAcquire())
        {
            LogMessageFailed(_logger, _service, _topic, message, exception);
        }
    }

    public void OnLossFailed(Exception exception)
    {
        RuntimeDiagnostics.SubscriberFailed(_runtime.MetricTag, _topic);
        if (_logLimit.TryAcquire())
        {
            LogLossFailed(_logger, _service, _topic, exception);
        }
    }

    public void OnLoss(long dropped, long lost) => LogLoss(_logger, _service, _topic, dropped, lost);

    public void OnAbandoned(int unread)
    {
        if (Volatile.Read(ref _callStart) != NoCall)
        {
            LogAbandoned(_logger, _service, _topic, unread);
        }
    }

    /// <summary>
    /// Logs unread messages as information. Under steady traffic, every deployment would cause a warning.
    /// </summary>
    public void OnStopped(int unread)
    {
        if (unread > 0)
        {
            LogStopped(_logger, _service, _topic, unread);
        }
    }

    /// <remarks>The message is not delivered to the subscriber again.</remarks>
    [LoggerMessage(1220, LogLevel.Error,
        "The subscriber {Service} of topic {Topic} threw an exception while processing message {Message}. It will "
        + "continue with the next message.")]
    private static partial void LogMessageFailed(ILogger logger, string service, string topic, RumorId message, Exception exception);

    /// <remarks>The subscriber's data may be outdated until <c>OnLoss</c> succeeds.</remarks>
    [LoggerMessage(1221, LogLevel.Error,
        "The OnLoss callback of the subscriber {Service} of topic {Topic} threw an exception. The callback will be "
        + "retried after a delay.")]
    private static partial void LogLossFailed(ILogger logger, string service, string topic, Exception exception);

    /// <remarks>If messages were dropped, make the subscriber faster. If they never reached this node, see log
    /// event 1200. Reload the subscriber's data in
    /// <see href="../docs/gossip.md#handle-missed-messages"><c>OnLoss</c></see>.</remarks>
    [LoggerMessage(1222, LogLevel.Warning,
        "The subscriber {Service} of topic {Topic} missed messages. So far, {Dropped} messages were dropped because "
        + "the subscriber was too slow, and up to {Lost} never reached this node.")]
    private static partial void LogLoss(ILogger logger, string service, string topic, long dropped, long lost);

    [LoggerMessage(1223, LogLevel.Warning,
        "Suppressed {Count} similar messages about the subscriber {Service} of topic {Topic}. See the earlier "
        + "messages for the cause.")]
    private static partial void LogLeftOut(ILogger logger, long count, string service, string topic);

    [LoggerMessage(1224, LogLevel.Information,
        "The subscriber {Service} of topic {Topic} stopped. Undelivered messages: {Count}.")]
    private static partial void LogStopped(ILogger logger, string service, string topic, int count);

    /// <remarks>If the subscriber needs more time to finish, raise the host's <c>ShutdownTimeout</c>.</remarks>
    [LoggerMessage(1225, LogLevel.Warning,
        "The subscriber {Service} of topic {Topic} did not finish in time during shutdown. The node will shut down "
        + "without waiting for it, and {Count} queued messages will not be delivered. Pass the subscriber's "
        + "cancellation token to the operations that it awaits.")]
    private static partial void LogAbandoned(ILogger logger, string service, string topic, int count);

    [LoggerMessage(1226, LogLevel.Warning,
        "The subscriber {Service} of topic {Topic} has been busy with {Call} for a minute. Check whether the "
        + "subscriber awaits an operation that has no timeout. Waiting messages: {Count}.")]
    private static partial void LogHangs(ILogger logger, string service, string topic, string call, int count);
}
