using Microsoft.Extensions.Logging;

namespace NodeGroups.Campaign;

/// <summary>Passes the warnings of one process to the rules that depend on them.</summary>
internal sealed class WarningLog : ILoggerProvider, ILogger
{
    /// <summary>Occurs with the event's id and its text.</summary>
    public event Action<int, string>? Warned;

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Warning;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel))
        {
            Warned?.Invoke(eventId.Id, formatter(state, exception));
        }
    }

    public void Dispose()
    {
    }
}
