using Microsoft.Extensions.Logging;

namespace NodeGroups.Runtime;

/// <summary>
/// Queues the log entries of one node, to be written in the background. Never throws and never waits.
/// </summary>
internal sealed class NodeLogger : ILogger
{
    /// <summary>The time after which the application's log levels are read again.</summary>
    private static readonly TimeSpan s_levelRefreshInterval = TimeSpan.FromSeconds(1);

    private readonly ILogger _inner;
    private readonly string _node;
    private readonly LogQueue _queue;
    private readonly TimeProvider _time;
    private int _enabledLevels;
    private long _levelsRead;
    private int _isReading;

    public NodeLogger(ILogger inner, string node, LogQueue queue, TimeProvider time)
    {
        _inner = inner;
        _node = node;
        _queue = queue;
        _time = time;
        ReadLevels();
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull
    {
        try
        {
            return _inner.BeginScope(state);
        }
        catch (Exception)
        {
            // The entries are written without the scope.
            return null;
        }
    }

    /// <summary>
    /// Returns the cached result of the application's logger, and refreshes the cache in the background.
    /// </summary>
    public bool IsEnabled(LogLevel logLevel)
    {
        if (_time.GetElapsedTime(Volatile.Read(ref _levelsRead)) > s_levelRefreshInterval
            && Interlocked.Exchange(ref _isReading, 1) == 0)
        {
            ThreadPool.UnsafeQueueUserWorkItem(static logger => logger.ReadLevels(), this, preferLocal: false);
        }

        return logLevel != LogLevel.None && (Volatile.Read(ref _enabledLevels) & (1 << (int)logLevel)) != 0;
    }

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        try
        {
            if (IsEnabled(logLevel))
            {
                Enqueue(logLevel, eventId, state, exception, formatter);
            }
        }
        catch (OutOfMemoryException)
        {
            // Do not throw: most entries report a failure from which the caller still has to recover.
            _queue.RecordLost("the process ran out of memory");
        }
    }

    /// <summary>A separate method, so that its closure is allocated only for an enabled level.</summary>
    private void Enqueue<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        _queue.Add(this, Write);

        void Write()
        {
            if (_inner.IsEnabled(logLevel))
            {
                NodeLogEntry entry =
                    new(_node, formatter(state, exception), state as IReadOnlyList<KeyValuePair<string, object?>>);
                _inner.Log(logLevel, eventId, entry, exception, static (written, _) => written.ToString());
            }
        }
    }

    private void ReadLevels()
    {
        int enabled = 0;
        for (LogLevel level = LogLevel.Trace; level < LogLevel.None; level++)
        {
            enabled |= IsInnerEnabled(level) ? 1 << (int)level : 0;
        }

        Volatile.Write(ref _enabledLevels, enabled);
        Volatile.Write(ref _levelsRead, _time.GetTimestamp());
        Volatile.Write(ref _isReading, 0);
    }

    private bool IsInnerEnabled(LogLevel level)
    {
        try
        {
            return _inner.IsEnabled(level);
        }
        catch (Exception)
        {
            // The logger may still be able to write.
            return level >= LogLevel.Information;
        }
    }
}
