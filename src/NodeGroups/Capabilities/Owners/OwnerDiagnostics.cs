using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using NodeGroups.Runtime;
using NodeGroups.Transport;

namespace NodeGroups.Owners;

/// <summary>Logs what happens to the jobs that run on the owners of a group's keys. Entries about single keys are
/// rate-limited, because thousands can fail together. Thread-safe, except for <see cref="OnView"/> and
/// <see cref="OnResigned"/>.</summary>
internal sealed class OwnerDiagnostics
{
    private readonly ILogger _logger;
    private readonly GroupName _group;
    private readonly RateLimitedLog _logLimit;
    private (bool HasEnough, int Owned)? _last;

    public OwnerDiagnostics(ILoggerFactory? loggers, TimeProvider time, GroupName group)
    {
        _logger = loggers?.CreateLogger(LogCategories.Groups) ?? NullLogger.Instance;
        _group = group;
        _logLimit = new RateLimitedLog(time, count => OwnerLog.Suppressed(_logger, count, group));
    }

    public void OnView(int present, int minimum, int owned, int keys)
    {
        bool hasEnough = present >= minimum;
        if (_last == (hasEnough, owned))
        {
            return;
        }

        if (hasEnough)
        {
            OwnerLog.Owns(_logger, owned, keys, _group);
        }
        else if (_last is null)
        {
            OwnerLog.WaitsForMembers(_logger, _group, present, minimum);
        }
        else
        {
            OwnerLog.TooFewMembers(_logger, _group, present, minimum);
        }

        _last = (hasEnough, owned);
    }

    public void OnFailed(string key, TimeSpan pause, Exception exception)
    {
        if (_logLimit.TryAcquire())
        {
            OwnerLog.Failed(_logger, PrintableText.From(key), _group, pause.TotalSeconds, exception);
        }
    }

    /// <summary>Logs the exception of a cancelled job, unless it is the cancellation.</summary>
    public void OnStopped(string key, Exception exception)
    {
        if (exception is not OperationCanceledException && _logLimit.TryAcquire())
        {
            OwnerLog.FailedToStop(_logger, PrintableText.From(key), _group, exception);
        }
    }

    public void OnNotStopping(string key, TimeSpan limit)
    {
        if (_logLimit.TryAcquire())
        {
            OwnerLog.NotStopping(_logger, PrintableText.From(key), _group, limit.TotalSeconds);
        }
    }

    public void OnUnconfirmed(string key, Member member)
    {
        if (_logLimit.TryAcquire())
        {
            OwnerLog.Unconfirmed(_logger, PrintableText.From(key), _group, member);
        }
    }

    public void OnResigned()
    {
        _last = null;
        OwnerLog.Resigned(_logger, _group);
    }
}
