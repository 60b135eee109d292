using Microsoft.Extensions.Logging;

namespace NodeGroups.Campaign;

/// <summary>Counts the gaps in the hub's channel that one process logs.</summary>
internal sealed class GapLog : ILoggerProvider, ILogger
{
    private const int GapEvent = 1801;

    private readonly List<string> _lines = [];

    public int CountFrom(NodeId sender) =>
        _lines.Count(line => line.Contains($"({sender.ToShortString()})@", StringComparison.Ordinal));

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
        if (eventId.Id == GapEvent && formatter(state, exception) is var line
            && line.Contains("signalr:", StringComparison.Ordinal))
        {
            _lines.Add(line);
        }
    }

    public void Dispose()
    {
    }
}
