namespace NodeGroups.Processes;

/// <summary>Thrown when the node of a stand-alone host or child fails to start. It carries the exit code.</summary>
internal sealed class HostStartException(int exitCode, string message, Exception? cause = null)
    : Exception(message, cause)
{
    public int ExitCode { get; } = exitCode;

    /// <summary>
    /// Gets whether an argument is wrong, as opposed to a file or variable. If so, the usage is printed.
    /// </summary>
    public bool IsArgumentError { get; init; } = exitCode == NodeExitCode.Usage;

    /// <summary>Gets whether the program's own code threw the inner exception.</summary>
    public bool IsProgramError { get; init; }
}
