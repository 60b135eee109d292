namespace NodeGroups.Testing;

/// <summary>Compares two test runs in virtual time that had the same seed, and explains where they diverge.</summary>
internal static class RunDifference
{
    private const string Advice =
        "Some code uses a source of time or randomness that the seed does not control. Look for DateTime.UtcNow, "
        + "Stopwatch, Guid.NewGuid, Random.Shared, a socket, a thread, or a loop over a ConcurrentDictionary or over "
        + "hash codes of strings.";

    /// <returns>A failed result that ends where the runs diverge; null if they are the same.</returns>
    public static RunResult? Find(RunResult one, RunResult other)
    {
        if (one.Hash == other.Hash && one.Elapsed == other.Elapsed && one.Failure is null == other.Failure is null)
        {
            return null;
        }

        // Both may have dropped their oldest lines.
        long first = Math.Max(one.Lines.FirstOrDefault().Number, other.Lines.FirstOrDefault().Number);
        TranscriptLine[] ones = [.. one.Lines.SkipWhile(line => line.Number < first)];
        TranscriptLine[] others = [.. other.Lines.SkipWhile(line => line.Number < first)];
        int alike = ones.Zip(others).TakeWhile(static pair => pair.First.Hash == pair.Second.Hash).Count();
        (string mine, string theirs) = (TextAt(ones, alike), TextAt(others, alike));
        string place = mine == theirs
            ? $"The hosts sent different frames before this line:{FailureText.Indent(mine)}"
            : $"The first line that differs:{FailureText.Indent(mine)}{FailureText.Indent(theirs)}";
        return one with
        {
            Lines = ones[..alike],
            Failure = $"Two runs of this seed differ. {place}{Environment.NewLine}{Advice}",
        };
    }

    private static string TextAt(TranscriptLine[] lines, int index) =>
        index < lines.Length ? lines[index].Text : "(the end of the run)";
}
