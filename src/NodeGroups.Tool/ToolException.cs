namespace NodeGroups.Tool;

/// <summary>An expected failure that ends the CLI with an error message and an exit code.</summary>
internal sealed class ToolException(int exitCode, string message) : Exception(message)
{
    public int ExitCode => exitCode;

    public static ToolException Usage(string message) => new(ToolExitCode.Usage, message);
}

/// <summary>The exit codes of the CLI.</summary>
internal static class ToolExitCode
{
    public const int Ok = 0;

    /// <summary>
    /// <c>status</c> found a failed member, a call failed, a value is missing or rejected, or a write was not
    /// acknowledged.
    /// </summary>
    public const int Failed = 1;

    public const int Usage = 2;

    /// <summary>The node to query cannot be reached, or its copy of the values is incomplete.</summary>
    public const int Unreachable = 3;

    /// <summary>The node to query refuses, or its version is too old.</summary>
    public const int Refused = 4;

    /// <summary>The output cannot be written. The command may have had its effect.</summary>
    public const int OutputFailed = 5;

    /// <summary>An exception that the program does not expect; <c>EX_SOFTWARE</c> of <c>sysexits.h</c>.</summary>
    public const int Defect = 70;

    /// <summary>Ctrl-C ended a command that was not done.</summary>
    public const int Interrupted = 130;
}
