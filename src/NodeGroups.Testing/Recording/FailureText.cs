using System.Text;

namespace NodeGroups.Testing;

/// <summary>Describes a failed run for people.</summary>
internal static class FailureText
{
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

    /// <summary>Returns a paragraph with the last lines, to append to a text; empty if there are none.</summary>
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
        return $"{s_paragraph}The last lines:{string.Concat(shown)}"
            + (leftOut == 0 ? string.Empty : Indent($"(Lines left out in between: {leftOut}. Transcript has them.)"));
    }

    /// <summary>Returns type, message and stack of an exception, and then those of its causes.</summary>
    public static string DescribeCause(Exception exception)
    {
        StringBuilder text = new();
        for (Exception? one = exception; one is not null; one = one.InnerException)
        {
            text.Append(one == exception ? string.Empty : $"{Environment.NewLine}Caused by ");
            text.Append(one.GetType().Name).Append(": ").Append(one.Message.Trim());
            foreach (string frame in (one.StackTrace ?? string.Empty).ReplaceLineEndings("\n").Split('\n'))
            {
                if (frame.Length > 0 && !s_plumbing.Any(start => frame.StartsWith(start, StringComparison.Ordinal)))
                {
                    text.AppendLine().Append(frame);
                }
            }
        }

        return text.ToString();
    }

    public static string Indent(string line) => $"{Environment.NewLine}  {line}";
}
