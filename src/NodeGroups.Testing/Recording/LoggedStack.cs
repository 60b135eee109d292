namespace NodeGroups.Testing;

/// <summary>The stack trace of an exception that a line of the transcript names.</summary>
/// <remarks>
/// It is not part of the run's hash, because its stack frames depend on what the JIT compiler has inlined.
/// </remarks>
/// <param name="Host">The host on which the exception was thrown.</param>
/// <param name="Frames">The stack frames and the inner exceptions, one per line.</param>
internal sealed record LoggedStack(string Host, string Frames)
{
    /// <returns>Null if the exception has neither frames nor inner exceptions.</returns>
    public static LoggedStack? Of(string host, Exception? exception) =>
        exception is not null && FailureText.DescribeStack(exception).Trim() is { Length: > 0 } frames
            ? new LoggedStack(host, frames)
            : null;

    /// <summary>Returns the lines of <see cref="Frames"/>, without indentation and control characters.</summary>
    public IEnumerable<string> ListFrames() =>
        Frames.ReplaceLineEndings("\n").Split('\n', StringSplitOptions.TrimEntries).Select(PrintableText.From);
}
