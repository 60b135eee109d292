using Microsoft.Extensions.Logging;

namespace NodeGroups.Campaign;

/// <summary>Passes the warnings of one process to the rules that depend on them, and reports its errors. No fault of a
/// campaign justifies an error. A failed join also ends the start, where the <see cref="Fleet"/> judges it.</summary>
internal sealed class WarningLog(Referee referee) : ILoggerProvider, ILogger
{
    /// <summary>Occurs with the event's id and its text.</summary>
    public event Action<int, string>? Warned;

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (logLevel == LogLevel.Warning)
        {
            Warned?.Invoke(eventId.Id, formatter(state, exception));
        }
        else if (IsEnabled(logLevel) && exception is not (DatabaseException or JoinFailedException))
        {
            referee.Report($"A node logged the error {eventId.Id}: {formatter(state, exception)} {exception}");
        }
    }

    public void Dispose()
    {
    }
}
