namespace NodeGroups;

/// <summary>Thrown if a child node did not start. No process is left running.</summary>
public sealed class SpawnFailedException : Exception
{
    /// <summary>Creates the exception.</summary>
    public SpawnFailedException()
        : this("The child node did not start.")
    {
    }

    /// <summary>Creates the exception.</summary>
    /// <param name="message">A description of the failure.</param>
    public SpawnFailedException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception.</summary>
    /// <param name="message">A description of the failure.</param>
    /// <param name="innerException">The cause.</param>
    public SpawnFailedException(string message, Exception? innerException)
        : base(message, innerException)
    {
    }

    /// <summary>Creates the exception with a reason. Use this constructor in an <see cref="INodeLauncher"/>.</summary>
    /// <param name="failure">The reason.</param>
    /// <param name="message">A description of the failure.</param>
    /// <param name="innerException">The cause; null if there is none.</param>
    public SpawnFailedException(SpawnFailure failure, string message, Exception? innerException = null)
        : base(message, innerException) => Failure = failure;

    internal SpawnFailedException(
        SpawnFailure failure,
        string name,
        string message,
        int? processId,
        int? exitCode,
        IReadOnlyList<string> output,
        Exception? cause)
        : base(Describe(name, message, processId, exitCode, output), cause)
    {
        Failure = failure;
        NodeName = name;
        ProcessId = processId;
        ExitCode = exitCode;
        Output = output;
    }

    /// <summary>Gets the reason.</summary>
    /// <value><see cref="SpawnFailure.LaunchFailed"/> by default.</value>
    public SpawnFailure Failure { get; }

    /// <summary>Gets the name of the child that failed to start.</summary>
    public string NodeName { get; } = string.Empty;

    /// <summary>Gets the child's process ID; null if no process was started.</summary>
    public int? ProcessId { get; }

    /// <summary>Gets the exit code; null if no process was started or it did not exit by itself. See
    /// <see cref="NodeExitCode"/>.</summary>
    public int? ExitCode { get; }

    /// <summary>Gets the last lines that the child printed, at most 8 KiB.</summary>
    public IReadOnlyList<string> Output { get; } = [];

    private static string Describe(
        string name, string message, int? processId, int? exitCode, IReadOnlyList<string> output)
    {
        string process = processId is { } id ? $" (process {id})" : string.Empty;
        string code = exitCode is { } value ? $" Exit code {value}." : string.Empty;
        string said = output.Count == 0
            ? string.Empty
            : $" Its last output:{Environment.NewLine}{string.Join(Environment.NewLine, output)}";

        // The message of a start action's exception may lack a full stop.
        string stop = message.EndsWith('.') || (code.Length == 0 && said.Length == 0) ? string.Empty : ".";
        return $"The child node '{name}'{process} failed to start: {message}{stop}{code}{said}";
    }
}
