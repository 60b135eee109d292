using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;

namespace NodeGroups.Tests.Transport;

/// <summary>Keeps the log lines of all loggers it makes.</summary>
/// <param name="written">Told each line, if anybody wants to know.</param>
internal sealed class FakeLoggers(Action<string>? written = null) : ILoggerFactory
{
    private static readonly int[] s_expected = [1018, 1020, 1026, 1029];

    public FakeLogCollector Lines { get; } =
        FakeLogCollector.Create(new FakeLogCollectorOptions { OutputSink = written });

    /// <summary>Gets the warnings and errors, but for suspicions and the warning of a fake clock. On a busy machine,
    /// any node with a real clock may suspect another. Tests of these read <see cref="Lines"/>.</summary>
    public IEnumerable<string> Warnings => Lines.GetSnapshot()
        .Where(line => line.Level >= LogLevel.Warning && !s_expected.Contains(line.Id.Id))
        .Select(line => line.Message);

    /// <summary>Returns the messages that have one of the event IDs.</summary>
    public string[] FindEvents(params int[] ids) =>
        [.. Lines.GetSnapshot().Where(line => ids.Contains(line.Id.Id)).Select(line => line.Message)];

    public ILogger CreateLogger(string categoryName) => new FakeLogger(Lines, categoryName);

    public void AddProvider(ILoggerProvider provider)
    {
    }

    public void Dispose()
    {
    }
}
