using Microsoft.Extensions.Logging;

namespace NodeGroups.Benchmarks.Overview;

/// <summary>Keeps the first exception of a gossip strategy that the nodes log. Repair delivers what such a strategy
/// does not, so the benchmark would otherwise measure repair.</summary>
internal sealed class StrategyFailureLog : ILogger
{
    private const int StrategyFailedEvent = 1201;

    private Exception? _first;

    /// <summary>Gets the logger factory for the nodes.</summary>
    public ILoggerFactory Loggers => new Factory(this);

    /// <exception cref="InvalidOperationException">A node has logged an exception of a strategy.</exception>
    public void ThrowIfFailed()
    {
        if (Volatile.Read(ref _first) is { } cause)
        {
            throw new InvalidOperationException("The gossip strategy threw, so its times would be misleading.", cause);
        }
    }

    public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Error;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (eventId.Id == StrategyFailedEvent)
        {
            Interlocked.CompareExchange(ref _first, exception, null);
        }
    }

    private sealed class Factory(ILogger logger) : ILoggerFactory
    {
        public ILogger CreateLogger(string categoryName) => logger;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
