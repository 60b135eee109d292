using Microsoft.Extensions.Logging;

namespace NodeGroups.Testing;

/// <summary>A logger provider that writes the log of a test host's process into the run's transcript.</summary>
internal sealed class TranscriptLoggers(Transcript transcript, string host) : ILoggerProvider
{
    private static readonly string[] s_levels = ["trace", "debug", "info", "warning", "error", "critical"];

    private volatile bool _isMuted;

    /// <summary>
    /// Gets the exception of the background service that made the host shut down; null if none was logged.
    /// </summary>
    public Exception? ServiceFailure { get; private set; }

    /// <summary>Drops all further log entries, because the process has ended.</summary>
    public void Mute() => _isMuted = true;

    public ILogger CreateLogger(string categoryName) => new Logger(this, categoryName);

    public void Dispose()
    {
    }

    private static bool IsOfLibrary(string category) => category is LogCategories.Node or LogCategories.Transport
        or LogCategories.Groups or LogCategories.Calls or LogCategories.Processes;

    /// <summary>
    /// Returns whether a category is .NET's own. Its entries have real durations and random IDs, so they are not
    /// hashed.
    /// </summary>
    private static bool IsOfFramework(string category) =>
        category.StartsWith("Microsoft.", StringComparison.Ordinal) || category.StartsWith("System.", StringComparison.Ordinal);

    private void Write(LogLevel level, int eventId, string message, Exception? exception, string category)
    {
        string cause = exception is null ? string.Empty : $" {exception.GetType().Name}: {exception.Message}";
        if (!_isMuted)
        {
            transcript.Write(
                $"{host} {s_levels[(int)level]}",
                $"{message}{cause}",
                IsOfLibrary(category),
                isHashed: !IsOfFramework(category),
                LoggedStack.Of(host, exception),
                eventId);
        }
    }

    private sealed class Logger(TranscriptLoggers loggers, string category) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel is >= LogLevel.Trace and < LogLevel.None;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            if (eventId.Name == "BackgroundServiceStoppingHost")
            {
                loggers.ServiceFailure = exception;
            }

            if (IsEnabled(logLevel))
            {
                loggers.Write(logLevel, eventId.Id, formatter(state, exception), exception, category);
            }
        }
    }
}
