namespace NodeGroups;

/// <summary>Thrown if a node does not know a group.</summary>
public sealed class UnknownGroupException : Exception
{
    /// <summary>Creates an exception.</summary>
    public UnknownGroupException()
        : this("This node does not know the group.")
    {
    }

    /// <summary>Creates an exception with a message.</summary>
    /// <param name="message">The message.</param>
    public UnknownGroupException(string message)
        : base(message)
    {
    }

    /// <summary>Creates an exception with a message and a cause.</summary>
    /// <param name="message">The message.</param>
    /// <param name="innerException">The cause.</param>
    public UnknownGroupException(string message, Exception innerException)
        : base(message, innerException)
    {
    }

    /// <summary>Creates an exception for a group.</summary>
    /// <param name="group">The group.</param>
    public UnknownGroupException(GroupName group)
        : base($"This node does not know a group named '{group}'. Join the group with node.JoinAsync, or define it "
            + "with node.Groups.Put.")
    {
        Group = group;
    }

    internal UnknownGroupException(GroupName group, string message)
        : base(message)
    {
        Group = group;
    }

    /// <summary>Gets the group.</summary>
    /// <value>The default value if the exception was created without it.</value>
    public GroupName Group { get; }
}
