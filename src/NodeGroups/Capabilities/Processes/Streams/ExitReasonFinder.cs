namespace NodeGroups.Processes;

/// <summary>Finds the line of a child process's last output that most likely explains its exit.</summary>
internal static class ExitReasonFinder
{
    /// <summary>How the runtime starts its report of a crash. The stack trace follows.</summary>
    private static readonly string[] s_crashes =
        ["Unhandled exception", "Process terminated.", "Stack overflow.", "Fatal error."];

    /// <summary>Returns the runtime's report of a crash, or else the last line that is not part of a stack
    /// trace.</summary>
    public static string Choose(IReadOnlyList<string> output) =>
        FindCrash(output)
        ?? output.LastOrDefault(line => !IsStackTrace(line))
        ?? (output is [.., { } last] ? last : "none");

    /// <summary>Returns the first line of the runtime's report of a crash; null if there is none.</summary>
    public static string? FindCrash(IReadOnlyList<string> output) => output.LastOrDefault(
        line => s_crashes.Any(beginning => line.StartsWith(beginning, StringComparison.OrdinalIgnoreCase)));

    private static bool IsStackTrace(string line) =>
        string.IsNullOrWhiteSpace(line)
        || line.StartsWith("   at ", StringComparison.Ordinal)
        || line.StartsWith("--- End of ", StringComparison.Ordinal)
        || line.StartsWith("   --- End of ", StringComparison.Ordinal);
}
