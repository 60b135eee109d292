namespace NodeGroups;

/// <summary>The reason why a child node did not start.</summary>
public enum SpawnFailure
{
    /// <summary>The launcher failed; see the inner exception.</summary>
    LaunchFailed,

    /// <summary>The program does not exist, or none was named and there is no default.</summary>
    FileNotFound,

    /// <summary>The file is not executable.</summary>
    NotExecutable,

    /// <summary>The file is not a program for this machine.</summary>
    WrongFormat,

    /// <summary>The working directory does not exist.</summary>
    WorkingDirectoryNotFound,

    /// <summary>The process exited before the node was ready; see
    /// <see cref="SpawnFailedException.ExitCode"/>.</summary>
    ExitedEarly,

    /// <summary>The node was not ready, or not in every member's view, within
    /// <see cref="NodeProcessOptions.StartTimeout"/>.</summary>
    TimedOut,

    /// <summary>The address is in use, or the machine does not have it.</summary>
    AddressUnavailable,

    /// <summary>The node could not join the cluster.</summary>
    JoinFailed,

    /// <summary>The start action threw an exception.</summary>
    StartActionFailed,

    /// <summary>The child's program does not know the start action or the gossip strategy, or cannot read or use the
    /// parent's options. This value is also used if the group's fan-out is a callback, which cannot be sent to a
    /// child.</summary>
    StartRefused,

    /// <summary>A different node responded at the address that the child reported.</summary>
    NotVerified,

    /// <summary>A member of the group rejected the child, or another child exited.</summary>
    GroupIncomplete,

    /// <summary>The parent would have more than <see cref="ProcessSettings.ChildLimit"/> children.</summary>
    LimitReached,
}
