namespace NodeGroups;

/// <summary>The exit codes of a program that runs <see cref="NodeHost"/>. They do not change between
/// versions.</summary>
public static class NodeExitCode
{
    /// <summary>The node left the cluster and shut down as requested.</summary>
    public const int Success = 0;

    /// <summary>An unexpected failure occurred. With <c>--stdin watch</c>, this code can also mean that standard input
    /// was closed before the node was ready.</summary>
    public const int Failure = 1;

    /// <summary>An argument or the configuration is not valid. The last line on standard error describes the
    /// problem.</summary>
    public const int Usage = 2;

    /// <summary>The address is in use or not available.</summary>
    public const int AddressUnavailable = 3;

    /// <summary>No seed node responded in time.</summary>
    public const int JoinFailed = 4;

    /// <summary>The start action threw an exception.</summary>
    public const int StartActionFailed = 5;

    /// <summary>The start action is unknown. For a child node, this code can also mean that the gossip strategy is
    /// unknown, or that the child cannot read the parent's options.</summary>
    public const int StartRefused = 6;

    /// <summary>The data folder is in use, cannot be written, belongs to another cluster or has a newer
    /// format.</summary>
    public const int DataFolderUnavailable = 7;

    /// <summary>The process was killed (on Unix), or a child node killed itself after its parent ended.</summary>
    /// <remarks>A child node kills itself if it has not exited four seconds after its parent ended. It also kills
    /// itself if its parent has ended and processes that the child started are still running. On Windows, a process
    /// that .NET has killed ends with -1.</remarks>
    public const int Killed = 137;
}
