namespace NodeGroups;

/// <summary>Thrown if node options are not valid. <see cref="Problems"/> lists everything that is wrong.</summary>
public sealed class NodeOptionsException : Exception
{
    /// <summary>Creates an exception.</summary>
    public NodeOptionsException()
        : this("The options are not valid.")
    {
    }

    /// <summary>Creates an exception with one problem.</summary>
    /// <param name="message">The problem.</param>
    public NodeOptionsException(string message)
        : base(message)
    {
        Problems = [message];
    }

    /// <summary>Creates an exception with one problem and a cause.</summary>
    /// <param name="message">The problem.</param>
    /// <param name="innerException">The cause.</param>
    public NodeOptionsException(string message, Exception innerException)
        : base(message, innerException)
    {
        Problems = [message];
    }

    /// <summary>Creates an exception with several problems.</summary>
    /// <param name="problems">A description of each problem.</param>
    public NodeOptionsException(IReadOnlyList<string> problems)
        : base(problems is [string only]
            ? $"Check the node options: {only}"
            : string.Join(Environment.NewLine, problems.Prepend("Check the node options:")))
    {
        Problems = problems;
    }

    /// <summary>Gets a description of each problem.</summary>
    public IReadOnlyList<string> Problems { get; }
}
