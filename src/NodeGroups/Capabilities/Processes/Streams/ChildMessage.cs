namespace NodeGroups.Processes;

/// <summary>A child node's report to its parent that it is ready or has failed to start. It is a line of standard
/// output, which a prefix sets apart from ordinary output.</summary>
internal sealed record ChildMessage
{
    /// <summary>The prefix of a message. Lines without it are the program's output.</summary>
    public const string Prefix = "\u0001nodegroups ";

    /// <summary>The first message, by which the program reports that it is a host.</summary>
    public const string Greeting = "here";

    /// <summary>Gets the id of the child when it is ready; none if it failed.</summary>
    public NodeId Id { get; init; }

    public NodeAddress Address { get; init; }

    /// <summary>Gets why the node did not start; null if it is ready.</summary>
    public string? Problem { get; init; }

    /// <summary>Gets the exception behind a problem; null if there is none. It is sent ahead of the message, as
    /// <see cref="ChildLogFormat"/> describes.</summary>
    public Exception? Cause { get; init; }

    /// <summary>Gets the exit code that follows a problem.</summary>
    public int ExitCode { get; init; }
}

/// <summary>A message of a parent to its running child: a line of the child's standard input.</summary>
internal sealed record ParentMessage
{
    /// <summary>Gets whether the other members have the child in view.</summary>
    public bool Introduced { get; init; }

    /// <summary>Gets how long the child may take to stop; null if it should not stop.</summary>
    public TimeSpan? Grace { get; init; }
}

/// <summary>A request that a member reply once these newly spawned nodes are in its view of a group.</summary>
internal sealed record ViewRequest(GroupName Group, IReadOnlyList<NodeId> Nodes);
