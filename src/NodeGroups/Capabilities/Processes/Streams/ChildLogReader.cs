using System.Text;
using Microsoft.Extensions.Logging;
using NodeGroups.Transport;

namespace NodeGroups.Processes;

/// <summary>Reads the messages of <see cref="ChildLogFormat"/> from one child, and writes its log entries to the
/// parent's log. Not thread-safe.</summary>
internal sealed class ChildLogReader(string child, ILogger logger, TimeProvider time)
{
    /// <summary>The exceptions of one child that are logged per second. A child's own limits are lower, but each
    /// applies to one source, such as its handlers or one channel.</summary>
    public const int ExceptionLimit = 30;

    private readonly StringBuilder _exception = new();
    private readonly RateLimitedLog _limit =
        new(time, count => ProcessLog.ExceptionsLeftOut(logger, count, child), ExceptionLimit);

    /// <summary>Reads a message. Returns false if it is of another kind, or damaged.</summary>
    public bool TryRead(string message)
    {
        Fields fields = Fields.Parse(message);
        try
        {
            if (fields.Find(ChildLogFormat.PartField) is { } part)
            {
                int space = ChildLogFormat.ExceptionLengthLimit - _exception.Length;
                _exception.Append(part, 0, Math.Min(part.Length, space));
                return true;
            }

            if (fields.Find<int>(ChildLogFormat.EventField) is { } eventId)
            {
                Log(eventId, (LogLevel)fields.Get<int>(ChildLogFormat.LevelField), fields.Get(ChildLogFormat.TextField));
                return true;
            }
        }
        catch (FormatException)
        {
            // Another process has written into the same stream.
            _exception.Clear();
        }

        return false;
    }

    /// <summary>Removes and returns the exception whose parts have arrived; null if there is none.</summary>
    public Exception? TakeException()
    {
        ChildException? exception = _exception.Length == 0 ? null : new(_exception.ToString());
        _exception.Clear();
        return exception;
    }

    private void Log(int eventId, LogLevel level, string text)
    {
        Exception? exception = TakeException();
        if (exception is not null && !_limit.TryAcquire())
        {
            return;
        }

        string printable = PrintableText.From(text);
        if (level > LogLevel.Warning)
        {
            ProcessLog.ChildError(logger, child, eventId, printable, exception);
        }
        else if (level == LogLevel.Warning)
        {
            ProcessLog.ChildWarning(logger, child, eventId, printable, exception);
        }
        else
        {
            ProcessLog.ChildInformation(logger, child, eventId, printable, exception);
        }
    }
}
