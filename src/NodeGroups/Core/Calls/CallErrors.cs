using System.Globalization;
using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Creates the errors and messages that the caller of a failed call sees.</summary>
internal static class CallErrors
{
    /// <summary>Describes a call that has ended without a result.</summary>
    public static CallFailure Describe(in RawReply raw, string method, TimeSpan timeout)
    {
        string message = raw switch
        {
            // Another node may have written the text, and applications log it.
            { ErrorText.Length: > 0 } => PrintableText.From(raw.ErrorText),
            { Result: CallResult.TimedOut } => DescribeTimeout(method, timeout, FindTimeoutOption(method)),
            { Result: CallResult.Busy } => "Too many calls are in progress on the calling node or on the called node.",
            _ => string.Empty,
        };
        return new CallFailure(new CallError(ToStatus(raw.Result), raw.Result, message), method);
    }

    /// <summary>Describes a call whose result cannot be deserialized.</summary>
    public static CallFailure DescribeUnreadable(string method, Type type, Exception cause)
    {
        string message = $"The result of '{method}' could not be read as {ExceptionText.NameOf(type)}: "
            + ExceptionText.Describe(cause);

        // The cause may quote the reply.
        message = WireLimits.TruncateErrorText(PrintableText.From(message));
        return new CallFailure(new CallError(ReplyStatus.Faulted, CallResult.Replied, message), method, cause);
    }

    /// <summary>Describes a call that got no reply.</summary>
    /// <param name="method">The name of the method.</param>
    /// <param name="timeout">How long the caller waited.</param>
    /// <param name="option">The option that sets the timeout; null if users cannot change it.</param>
    public static string DescribeTimeout(string method, TimeSpan timeout, string? option)
    {
        string text = string.Create(
            CultureInfo.InvariantCulture, $"No reply to '{method}' arrived within {timeout.TotalSeconds:0.####} s.");
        return option is null ? text : $"{text} To wait longer, raise {option}.";
    }

    public static ReplyStatus ToStatus(CallResult result) => result switch
    {
        CallResult.Replied => ReplyStatus.Replied,
        CallResult.TimedOut => ReplyStatus.TimedOut,
        CallResult.Unreachable => ReplyStatus.Unreachable,
        CallResult.Cancelled => ReplyStatus.Abandoned,
        _ => ReplyStatus.Faulted,
    };

    /// <summary>The library chooses the timeouts of its own methods, except those that users call with
    /// options.</summary>
    private static string? FindTimeoutOption(string method) =>
        !ReservedNames.Contains(method) || method is ReservedNames.InvokeCallback or ReservedNames.Spawn
            ? "CallOptions.Timeout"
            : null;
}
