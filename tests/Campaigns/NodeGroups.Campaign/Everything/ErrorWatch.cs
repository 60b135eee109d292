using Microsoft.Extensions.Logging;

namespace NodeGroups.Campaign;

/// <summary>Reports each error that a node logs. No fault of the campaign justifies one.</summary>
internal sealed class ErrorWatch(Referee referee) : ILoggerProvider, ILogger
{
    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Error;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel) && exception is not DatabaseException)
        {
            referee.Report($"A node logged the error {eventId.Id}: {formatter(state, exception)} {exception}");
        }
    }

    public void Dispose()
    {
    }
}
