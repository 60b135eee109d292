namespace NodeGroups.Tests;

/// <summary>Reads the lines of a test cluster's transcript.</summary>
internal static class TranscriptLines
{
    private static readonly string[] s_levels = [" warning: ", " error: ", " critical: "];

    /// <summary>Returns the warnings and errors that the hosts have logged.</summary>
    public static string[] FindWarningsAndErrors(this IEnumerable<string> transcript) =>
        [.. transcript.Where(static line => s_levels.Any(level => line.Contains(level, StringComparison.Ordinal)))];
}
