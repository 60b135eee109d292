using System.Globalization;

namespace NodeGroups.Processes;

/// <summary>Writes a child's exceptions and log entries as messages for its parent.</summary>
/// <remarks>A stack trace does not fit into one line, so it is sent in parts, before the log entry or the
/// <see cref="ChildMessage.Problem"/> that it belongs to. A parent that does not know these messages ignores them,
/// because they have none of the fields of a <see cref="ChildMessage"/>.</remarks>
internal static class ChildLogFormat
{
    public const string PartField = "exception-part";
    public const string EventField = "log-event";
    public const string LevelField = "log-level";
    public const string TextField = "log-text";

    /// <summary>The number of characters of an exception that reach the parent.</summary>
    public const int ExceptionLengthLimit = 32 * 1024;

    /// <summary>The characters that fit into one line of <see cref="OutputPump.LineBytesLimit"/>, at three bytes
    /// each.</summary>
    private const int PartLength = 1200;

    private const string Omission = "\n   ...\n";

    public static IEnumerable<string> Write(ChildLogEntry entry)
    {
        Fields fields = new Fields()
            .Add(EventField, entry.EventId.ToString(CultureInfo.InvariantCulture))
            .Add(LevelField, ((int)entry.Level).ToString(CultureInfo.InvariantCulture))
            .Add(TextField, entry.Text[..FindPartEnd(entry.Text, start: 0)]);
        return WriteException(entry.Exception ?? string.Empty).Append(fields.ToString());
    }

    public static IEnumerable<string> WriteException(string exception)
    {
        string text = Shorten(exception);
        int start = 0;
        while (start < text.Length)
        {
            int end = FindPartEnd(text, start);
            yield return new Fields().Add(PartField, text[start..end]).ToString();
            start = end;
        }
    }

    /// <summary>Omits the middle, so that a long message does not displace the stack trace.</summary>
    private static string Shorten(string text)
    {
        int kept = (ExceptionLengthLimit - Omission.Length) / 2;
        return text.Length <= ExceptionLengthLimit ? text : $"{text[..kept]}{Omission}{text[^kept..]}";
    }

    private static int FindPartEnd(string text, int start)
    {
        int end = start + PartLength;
        if (end >= text.Length)
        {
            return text.Length;
        }

        return char.IsHighSurrogate(text[end - 1]) ? end - 1 : end;
    }
}
