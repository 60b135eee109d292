using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace NodeGroups.Tests;

/// <summary>A log in which a test can wait for the first line of an event.</summary>
internal sealed class AwaitedLog : ILoggerFactory, ILogger
{
    private readonly ConcurrentDictionary<int, TaskCompletionSource<Line>> _first = new();

    public Task<Line> FirstAsync(int eventId) => First(eventId).Task.WaitAsync(TimeSpan.FromSeconds(30));

    public bool Has(int eventId) => First(eventId).Task.IsCompleted;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter) =>
        First(eventId.Id).TrySetResult(new Line(formatter(state, exception), exception));

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider)
    {
    }

    public void Dispose()
    {
    }

    private TaskCompletionSource<Line> First(int eventId) =>
        _first.GetOrAdd(eventId, static _ => new(TaskCreationOptions.RunContinuationsAsynchronously));

    public sealed record Line(string Message, Exception? Exception);
}
