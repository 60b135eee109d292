using System.Text;

namespace NodeGroups.Testing;

/// <summary>
/// Formats the message of a failed test run: its cause, logged exceptions, last lines and replay command.
/// </summary>
internal static class FailureText
{
    /// <summary>The number of different stack traces from the log that a failure shows.</summary>
    private const int StackLimit = 5;

    private static readonly string s_paragraph = Environment.NewLine + Environment.NewLine;

    /// <summary>Frames that only carry an exception from one part of the scenario to the next.</summary>
    private static readonly string[] s_plumbing =
    [
        "   at NodeGroups.Testing.TestCluster.", "   at NodeGroups.Testing.VirtualRun.",
        "   at NodeGroups.Testing.Conditions.", "   at NodeGroups.Testing.HostProcess.",
        "   at System.Threading.ExecutionContext.", "--- End of stack trace",
    ];

    public static string Describe(RunResult result, string? replayCommand, bool isRealTime = false)
    {
        string replay = replayCommand is null ? string.Empty
            : $"{s_paragraph}This command replays the run. To debug it, add --wait-for-debugger and attach:"
                + $"{Environment.NewLine}{replayCommand}";
        string subject = isRealTime ? "The cluster" : $"Seed {result.Seed}";
        return $"{subject} failed at {Transcript.Format(result.Elapsed)}.{s_paragraph}{result.Failure}"
            + $"{DescribeLines(result.Lines)}{replay}";
    }

    /// <summary>Returns paragraphs with the logged exceptions and the last lines, to append to a text; empty if there
    /// are no lines.</summary>
    public static string DescribeLines(IReadOnlyList<TranscriptLine> lines)
    {
        TranscriptLine[] last = [.. Transcript.ChooseLast(lines)];
        if (last.Length == 0)
        {
            return string.Empty;
        }

        long leftOut = last[^1].Number - last[0].Number + 1 - last.Length;
        IEnumerable<string> shown = last.Select((line, i) =>
            i > 0 && line.Number > last[i - 1].Number + 1 ? Indent("...") + Indent(line.Text) : Indent(line.Text));
        return $"{DescribeLoggedExceptions(lines)}{s_paragraph}The last lines:{string.Concat(shown)}"
            + (leftOut == 0 ? string.Empty : Indent($"(Lines omitted: {leftOut}. See the Transcript property.)"));
    }

    /// <summary>Returns type, message and stack of an exception, and then those of its causes.</summary>
    public static string DescribeCause(Exception exception) =>
        $"{exception.GetType().Name}: {exception.Message.Trim()}{DescribeStack(exception)}";

    /// <summary>Returns the frames of an exception and then its causes, each after a line break.</summary>
    public static string DescribeStack(Exception exception)
    {
        StringBuilder text = new();
        foreach (string frame in (exception.StackTrace ?? string.Empty).ReplaceLineEndings("\n").Split('\n'))
        {
            if (frame.Length > 0 && !s_plumbing.Any(start => frame.StartsWith(start, StringComparison.Ordinal)))
            {
                text.AppendLine().Append(frame);
            }
        }

        foreach (Exception cause in ListCauses(exception))
        {
            text.AppendLine().Append("Caused by ").Append(DescribeCause(cause));
        }

        return text.ToString();
    }

    public static string Indent(string line) => $"{Environment.NewLine}  {line}";

    private static Exception[] ListCauses(Exception exception) => exception switch
    {
        AggregateException several => [.. several.InnerExceptions],
        { InnerException: { } inner } => [inner],
        _ => [],
    };

    /// <summary>Returns a paragraph with the first exceptions in the log, which often explain a much later
    /// failure.</summary>
    private static string DescribeLoggedExceptions(IReadOnlyList<TranscriptLine> lines)
    {
        TranscriptLine[] logged = [.. lines.Where(static line => line.Stack is not null)];
        if (logged.Length == 0)
        {
            return string.Empty;
        }

        TranscriptLine[] shown = [.. logged.DistinctBy(static line => line.Stack!.Frames).Take(StackLimit)];
        StringBuilder text = new($"{s_paragraph}Logged exceptions:");
        foreach (TranscriptLine line in shown)
        {
            text.Append(Indent(line.Text));
            foreach (string frame in line.Stack!.ListFrames())
            {
                text.Append(Indent($"   {frame}"));
            }
        }

        if (logged.Length > shown.Length)
        {
            text.Append(Indent(
                $"(Further logged exceptions: {logged.Length - shown.Length}. See the Transcript property.)"));
        }

        return text.ToString();
    }
}
