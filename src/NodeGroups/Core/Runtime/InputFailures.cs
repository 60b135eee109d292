using Microsoft.Extensions.Logging;
using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>Counts the exceptions that the node's loop catches while it processes messages and commands, and logs them
/// at a limited rate. Thread-safe.</summary>
internal sealed class InputFailures(ILogger logger, TimeProvider timeProvider)
{
    private readonly RateLimitedLog _log =
        new(timeProvider, left => NodeLog.NoticesLeftOut(logger, left, "frames or commands that failed"));

    private long _count;

    public long Count => Volatile.Read(ref _count);

    /// <summary>Creates the exception for a caller whose input has failed.</summary>
    public static InvalidOperationException ToException(Exception cause) =>
        new("The node could not complete the operation. See the inner exception.", cause);

    /// <summary>Counts and logs an exception. Never throws, because the loop must continue.</summary>
    public void Record(Exception exception)
    {
        Interlocked.Increment(ref _count);
        try
        {
            if (_log.TryAcquire())
            {
                NodeLog.InputFailed(logger, Explain(exception), exception);
            }
        }
        catch (Exception)
        {
            // There is no memory for the log entry. The failure is still counted.
        }
    }

    private static string Explain(Exception exception) => exception.GetBaseException() is OutOfMemoryException
        ? "The process ran out of memory. Give it more memory, or lower the node's limits."
        : "If the stack trace shows your own code, fix that code. If you use a custom transport, check that it never "
            + "reuses the memory of a received frame. Otherwise, report the exception as a bug in NodeGroups.";
}
