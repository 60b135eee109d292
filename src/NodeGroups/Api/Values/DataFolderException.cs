namespace NodeGroups.Values;

/// <summary>Thrown if a node cannot use its <see cref="NodeOptions.DataFolder"/> at startup. The stored values are
/// unchanged.</summary>
/// <remarks>The folder is in use, cannot be read or written, belongs to another cluster, or has a newer
/// format.</remarks>
public sealed class DataFolderException : IOException
{
    /// <summary>Creates the exception with a general message.</summary>
    public DataFolderException()
        : base("The data folder cannot be used.")
    {
    }

    /// <summary>Creates the exception.</summary>
    /// <param name="message">The folder, its problem and the remedy.</param>
    public DataFolderException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception with a cause.</summary>
    /// <param name="message">The folder, its problem and the remedy.</param>
    /// <param name="innerException">The cause.</param>
    public DataFolderException(string message, Exception? innerException)
        : base(message, innerException)
    {
    }

    /// <summary>Gets whether another node has the folder's lock.</summary>
    internal bool IsInUse { get; init; }
}
