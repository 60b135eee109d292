namespace NodeGroups.Tests.Transport;

/// <summary>Waits for a log line that a node writes at a time of its own.</summary>
internal sealed class ExpectedLine : IDisposable
{
    private readonly TaskCompletionSource _written = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ExpectedLine(string text) => Loggers = new FakeLoggers(line =>
    {
        if (line.Contains(text, StringComparison.Ordinal))
        {
            _written.TrySetResult();
        }
    });

    public FakeLoggers Loggers { get; }

    public Task WrittenAsync(CancellationToken cancellationToken) => _written.Task.WaitAsync(cancellationToken);

    public void Dispose() => Loggers.Dispose();
}
