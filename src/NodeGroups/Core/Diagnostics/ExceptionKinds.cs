using System.Text.Json;

namespace NodeGroups.Runtime;

/// <summary>Distinguishes expected exceptions from those whose stack trace belongs in the log.</summary>
internal static class ExceptionKinds
{
    /// <summary>Returns whether an exception is an ordinary way for code to end after its token was cancelled. Clients
    /// of databases and networks may wrap the cancellation.</summary>
    public static bool IsCancellation(Exception exception)
    {
        for (Exception? cause = exception; cause is not null; cause = cause.InnerException)
        {
            if (cause is OperationCanceledException or ObjectDisposedException)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Returns the exception from deserializing a value if the application's converter, constructor or setter may have
    /// thrown it. Returns null if the JSON merely does not match the type, which the message explains.
    /// </summary>
    public static Exception? FindUserFailure(Exception? cause)
    {
        bool isMismatch = cause is JsonException
        {
            Source: "System.Text.Json" or "System.Text.Json.Rethrowable" or "NodeGroups" or "NodeGroups.Protocol",
        };
        return isMismatch || cause?.StackTrace is null ? null : cause;
    }
}
