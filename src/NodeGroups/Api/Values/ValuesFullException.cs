namespace NodeGroups.Values;

/// <summary>Thrown if a group has reached its limit for shared values. Remove other values to free space.</summary>
public sealed class ValuesFullException : InvalidOperationException
{
    /// <summary>Creates the exception with a general message.</summary>
    public ValuesFullException()
        : base("The group has reached its limit for shared values.")
    {
    }

    /// <summary>Creates the exception.</summary>
    /// <param name="message">The limit that was reached.</param>
    public ValuesFullException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception with a cause.</summary>
    /// <param name="message">The limit that was reached.</param>
    /// <param name="innerException">The cause.</param>
    public ValuesFullException(string message, Exception? innerException)
        : base(message, innerException)
    {
    }
}
