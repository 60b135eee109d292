using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>Thrown if a call failed.</summary>
/// <remarks>If the result could not be deserialized, <see cref="Exception.InnerException"/> is the cause.</remarks>
public sealed class CallFailedException : Exception
{
    /// <summary>Creates an exception.</summary>
    public CallFailedException()
        : this("The call failed.")
    {
    }

    /// <summary>Creates an exception with a message.</summary>
    /// <param name="message">The message.</param>
    public CallFailedException(string message)
        : this(message, null)
    {
    }

    /// <summary>Creates an exception with a message and a cause.</summary>
    /// <param name="message">The message.</param>
    /// <param name="innerException">The cause.</param>
    public CallFailedException(string message, Exception? innerException)
        : base(message, innerException)
    {
        Error = new CallError(ReplyStatus.Faulted, CallResult.HandlerFailed, message);
    }

    /// <summary>Creates an exception with the error of a call.</summary>
    /// <param name="error">The error.</param>
    /// <param name="node">The called node; the default value if none was called.</param>
    /// <param name="address">The called address; the default value if none was called.</param>
    public CallFailedException(CallError error, NodeId node, NodeAddress address)
        : base(address.IsNone ? $"The call failed: {error}" : $"The call to {new Peer(node, address)} failed: {error}")
    {
        Error = error;
        Node = node;
        Address = address;
    }

    /// <summary>Creates an exception that also names the method.</summary>
    /// <param name="failure">The failure.</param>
    /// <param name="target">The called node; the default value if none was called.</param>
    internal CallFailedException(CallFailure failure, Peer target = default)
        : base(Describe(failure, target), failure.Cause)
    {
        Error = failure.Error;
        Node = target.Id;
        Address = target.Address;
    }

    /// <summary>Gets the error.</summary>
    public CallError Error { get; }

    /// <summary>Gets how the call ended.</summary>
    public ReplyStatus Status => Error.Status;

    /// <summary>Gets the called node.</summary>
    /// <value>The default value if only its address was known.</value>
    public NodeId Node { get; }

    /// <summary>Gets the called address.</summary>
    public NodeAddress Address { get; }

    /// <summary>Returns the failure, for a call that reports it as an outcome instead of throwing.</summary>
    internal CallFailure ToFailure(string method) => new(Error, method, InnerException);

    private static string Describe(CallFailure failure, Peer target) => target.Address.IsNone
        ? $"The call to '{failure.Method}' failed: {failure.Error}"
        : $"The call to '{failure.Method}' on {target} failed: {failure.Error}";
}
