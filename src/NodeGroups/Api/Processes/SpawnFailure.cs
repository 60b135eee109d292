namespace NodeGroups;

/// <summary>The reason why a child node did not start.</summary>
public enum SpawnFailure
{
    /// <summary>The launcher failed; see the inner exception.</summary>
    LaunchFailed,

    /// <summary>The program was not found. Either the file does not exist, or no file was specified and there is no
    /// default program.</summary>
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

    /// <summary>The child did not start within <see cref="NodeProcessOptions.StartTimeout"/>. Either the child was not
    /// ready, or some members did not have it in their view yet.</summary>
    TimedOut,

    /// <summary>The address is in use, or the machine does not have it.</summary>
    AddressUnavailable,

    /// <summary>The node could not join the cluster.</summary>
    JoinFailed,

    /// <summary>The start action threw an exception.</summary>
    StartActionFailed,

    /// <summary>The child cannot use the start action, the gossip strategy or the options that its parent
    /// specified.</summary>
    /// <remarks>The child's program does not know the start action or the gossip strategy, or cannot read or use the
    /// parent's options. This value is also used if the group's fan-out is a callback, because a callback cannot be
    /// sent to a child.</remarks>
    StartRefused,

    /// <summary>A different node responded at the address that the child reported.</summary>
    NotVerified,

    /// <summary>A member of the group did not add the child to its view, or one of the children that were started
    /// together exited too early.</summary>
    GroupIncomplete,

    /// <summary>Starting the child would exceed the parent's <see cref="ProcessSettings.ChildLimit"/>.</summary>
    LimitReached,
}
