namespace NodeGroups;

/// <summary>The exit codes of a program that runs <see cref="NodeHost"/>. They do not change between
/// versions.</summary>
public static class NodeExitCode
{
    /// <summary>The node left the cluster and stopped as requested.</summary>
    public const int Success = 0;

    /// <summary>An unexpected failure. With <c>--stdin watch</c> also: standard input was closed before the node was
    /// ready.</summary>
    public const int Failure = 1;

    /// <summary>An invalid argument or configuration. The last line on standard error names it.</summary>
    public const int Usage = 2;

    /// <summary>The address is in use or not available.</summary>
    public const int AddressUnavailable = 3;

    /// <summary>No seed node answered in time.</summary>
    public const int JoinFailed = 4;

    /// <summary>The start action threw an exception.</summary>
    public const int StartActionFailed = 5;

    /// <summary>The start action is unknown. For a child also: the gossip strategy is unknown, or the child cannot
    /// read the parent's options.</summary>
    public const int StartRefused = 6;

    /// <summary>The data folder is in use, cannot be written, belongs to another cluster or has a later
    /// format.</summary>
    public const int DataFolderUnavailable = 7;

    /// <summary>The process was killed (Unix). A child also kills itself when it has not exited four seconds after its
    /// parent, and when processes that it started are still running then.</summary>
    /// <remarks>On Windows, a process that .NET has killed ends with -1.</remarks>
    public const int Killed = 137;
}
