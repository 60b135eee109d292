namespace NodeGroups.Testing;

/// <summary>A line of a run's transcript.</summary>
/// <param name="Number">The line's position in the run, from 0.</param>
/// <param name="Text">The time, the source and what happened.</param>
/// <param name="Hash">The <see cref="Transcript.Hash"/> of the run up to here.</param>
/// <param name="IsOfLibrary">Whether it is in one of the node's main log categories. A failure message limits such
/// lines separately.</param>
/// <param name="Stack">The stack trace of the exception that the line names; null for none.</param>
/// <param name="EventId">The ID of its log event; 0 if it has none. It is known only in the process of the run.</param>
internal readonly record struct TranscriptLine(
    long Number, string Text, ulong Hash, bool IsOfLibrary, LoggedStack? Stack = null, int EventId = 0)
{
    /// <summary>Returns what a test sees of this line: its text, followed by a line with its stack trace.</summary>
    public IEnumerable<string> ListTexts()
    {
        yield return Text;
        if (Stack is not null)
        {
            string time = Text[..Text.IndexOf(' ', StringComparison.Ordinal)];
            yield return $"{time} {Stack.Host} stack: {string.Join(" | ", Stack.ListFrames())}";
        }
    }
}
