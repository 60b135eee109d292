namespace NodeGroups;

/// <summary>Opens the transport of a node. Implement this interface to use a custom transport.</summary>
public interface ITransportFactory
{
    /// <summary>Opens a transport.</summary>
    /// <param name="context">The identity of the node, the address to listen at, and limits.</param>
    /// <param name="cancellationToken">Cancels opening.</param>
    /// <returns>A transport that listens at its <see cref="ITransport.LocalAddress"/>.</returns>
    /// <exception cref="TransportException">The node cannot listen at the address. The exception message names the
    /// address and says what to do.</exception>
    /// <exception cref="NodeOptionsException">A limit is not valid. The exception lists all problems.</exception>
    ValueTask<ITransport> OpenAsync(TransportContext context, CancellationToken cancellationToken = default);
}
