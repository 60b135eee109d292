using Microsoft.Extensions.Logging;

namespace NodeGroups.Processes;

/// <summary>
/// The fallback log of a stand-alone host or child node whose program has set no logger. It forwards only entries with
/// an exception, and the counts of suppressed entries. Thread-safe.
/// </summary>
/// <remarks>Other entries are dropped, because every child would repeat what its parent logs about the
/// cluster.</remarks>
/// <param name="write">Receives the entries. It may block, because a node logs in the background.</param>
internal sealed class ExceptionLoggerFactory(Action<ChildLogEntry> write) : ILoggerFactory
{
    /// <summary>
    /// The log event that counts the entries which the node's log queue has dropped, in any category.
    /// </summary>
    private const int LinesLost = 1022;

    /// <summary>
    /// The log event that counts suppressed handler failures and refused calls. Refused calls can use up the shared
    /// rate limit, and so hide every exception.
    /// </summary>
    private const int FailedCallsLeftOut = 1301;

    private readonly HashSet<string> _categoriesWithExceptions = [];

    /// <summary>Returns whether the name of a log method marks its event as a count of suppressed entries.</summary>
    public static bool IsCount(string? eventName) =>
        eventName is not null
        && (eventName.Contains("LeftOut", StringComparison.Ordinal)
            || eventName.Contains("Suppressed", StringComparison.Ordinal));

    public ILogger CreateLogger(string categoryName) => new Logger(this, categoryName, write);

    public void AddProvider(ILoggerProvider provider)
    {
    }

    public void Dispose()
    {
    }

    private void RecordException(string category)
    {
        lock (_categoriesWithExceptions)
        {
            _categoriesWithExceptions.Add(category);
        }
    }

    /// <summary>
    /// Returns whether a log event may count suppressed exceptions. In a category that has had no exception, a count is
    /// about other warnings, such as failed dials.
    /// </summary>
    private bool MayCountExceptions(string category, EventId eventId)
    {
        lock (_categoriesWithExceptions)
        {
            return eventId.Id is LinesLost or FailedCallsLeftOut
                || (IsCount(eventId.Name) && _categoriesWithExceptions.Contains(category));
        }
    }

    private sealed class Logger(ExceptionLoggerFactory factory, string category, Action<ChildLogEntry> write) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel is >= LogLevel.Information and < LogLevel.None;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            if (!IsEnabled(logLevel) || (exception is null && !factory.MayCountExceptions(category, eventId)))
            {
                return;
            }

            string? details = null;
            if (exception is not null)
            {
                factory.RecordException(category);
                details = ChildException.Format(exception);
            }

            write(new ChildLogEntry(eventId.Id, logLevel, formatter(state, exception), details));
        }
    }
}
