using Microsoft.Extensions.Logging;

namespace NodeGroups.Testing;

/// <summary>Writes the log of a host's process into the transcript.</summary>
internal sealed class TranscriptLoggers(Transcript transcript, string host) : ILoggerProvider
{
    private static readonly string[] s_levels = ["trace", "debug", "info", "warning", "error", "critical"];

    private volatile bool _isMuted;

    /// <summary>Gets the exception of a background service for which the host stops; null if it has logged
    /// none.</summary>
    public Exception? ServiceFailure { get; private set; }

    /// <summary>Drops all further lines, as the process has died.</summary>
    public void Mute() => _isMuted = true;

    public ILogger CreateLogger(string categoryName) => new Logger(this, categoryName);

    public void Dispose()
    {
    }

    private static bool IsOfLibrary(string category) => category is LogCategories.Node or LogCategories.Transport
        or LogCategories.Groups or LogCategories.Calls or LogCategories.Processes;

    /// <summary>Such lines have real durations and random ids, which an application cannot change.</summary>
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
