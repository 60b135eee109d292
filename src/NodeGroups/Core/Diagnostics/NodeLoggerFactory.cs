using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace NodeGroups.Runtime;

/// <summary>
/// Creates the loggers of one node. They add the node's name to each entry, as a prefix and as the field <c>Node</c>,
/// and write in the background. Thread-safe.
/// </summary>
/// <param name="inner">The application's factory.</param>
/// <param name="node">The node's name and short id.</param>
/// <param name="time">The node's clock.</param>
/// <param name="platformTime">The platform's clock, which runs even if the node's stands still.</param>
/// <param name="startLoop">Starts the loop that writes the entries, and keeps it running.</param>
internal sealed class NodeLoggerFactory(
    ILoggerFactory inner, string node, TimeProvider time, TimeProvider platformTime, Action<Func<Task>> startLoop)
    : ILoggerFactory
{
    private static readonly TimeSpan s_flushTimeout = TimeSpan.FromMilliseconds(250);

    private readonly LogQueue _queue = new(startLoop);

    /// <summary>Returns the factory of the application, for a node with another name.</summary>
    public static ILoggerFactory Unwrap(ILoggerFactory factory) =>
        factory is NodeLoggerFactory { Inner: { } application } ? application : factory;

    public ILoggerFactory Inner => inner;

    public ILogger CreateLogger(string categoryName) =>
        new NodeLogger(CreateInner(categoryName), node, _queue, time);

    /// <summary>Creates the application's logger. If that fails, the node runs without one.</summary>
    private ILogger CreateInner(string categoryName)
    {
        try
        {
            return inner.CreateLogger(categoryName);
        }
        catch (Exception)
        {
            return NullLogger.Instance;
        }
    }

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    /// <summary>Waits until all entries are written, unless the application's logger is slow.</summary>
    public Task FlushAsync() => _queue.FlushAsync(s_flushTimeout, platformTime);

    /// <summary>Waits until all entries are written, even if the application's logger blocks.</summary>
    public Task FlushWithoutLimitAsync() => _queue.FlushAsync(Timeout.InfiniteTimeSpan, platformTime);

    /// <summary>Does nothing: the inner factory belongs to the application.</summary>
    public void Dispose()
    {
    }
}
