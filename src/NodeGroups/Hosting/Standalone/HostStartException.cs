namespace NodeGroups.Processes;

/// <summary>A host's node did not start; carries the exit code.</summary>
internal sealed class HostStartException(int exitCode, string message, Exception? cause = null)
    : Exception(message, cause)
{
    public int ExitCode { get; } = exitCode;

    /// <summary>Gets whether a list of the arguments helps: one of them is wrong, not a file or a variable.</summary>
    public bool IsOfArguments { get; init; } = exitCode == NodeExitCode.Usage;

    /// <summary>Gets whether the program's own code threw the inner exception.</summary>
    public bool IsOfProgram { get; init; }
}
