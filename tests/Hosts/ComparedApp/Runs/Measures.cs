using Microsoft.Extensions.Logging;

namespace NodeGroups.ComparedApp;

/// <summary>What the application observes in one run. As a logger, it counts warnings.</summary>
internal sealed class Measures : ILoggerProvider, ILogger
{
    private readonly Dictionary<string, double> _counts = [];
    private readonly Dictionary<string, List<double>> _times = [];

    public void Count(string name, double amount = 1) => _counts[name] = _counts.GetValueOrDefault(name) + amount;

    public void AddTime(string name, double seconds)
    {
        _times.TryAdd(name, []);
        _times[name].Add(seconds);
    }

    /// <summary>Returns the counts, and the median and longest of each kind of time in milliseconds.</summary>
    public Dictionary<string, double> ToFigures()
    {
        Dictionary<string, double> figures = new(_counts);
        foreach ((string name, List<double> times) in _times)
        {
            times.Sort();
            figures[$"{name}.median-ms"] = Math.Round(1000 * times[(times.Count - 1) / 2], 1);
            figures[$"{name}.longest-ms"] = Math.Round(1000 * times[^1], 1);
        }

        return figures;
    }

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel))
        {
            Count("cluster.warnings");
        }
    }

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public ILogger CreateLogger(string categoryName) => this;

    public void Dispose()
    {
    }
}
