namespace NodeGroups;

/// <summary>The services that one node offers, and the services that its groups have activated. Thread-safe.</summary>
/// <remarks>A group activates a service by its name; see <see cref="IGroup.ActivateServiceAsync"/>. Each member then
/// runs its own code for that name. Code is never sent, so members can run different versions, and trimmed and Native
/// AOT applications can take part.</remarks>
public interface IServiceCatalogue
{
    /// <summary>Gets the names of the offered services, sorted.</summary>
    IReadOnlyList<string> Offered { get; }

    /// <summary>Gets the services that groups have activated on this node, sorted by group and name. Failed services
    /// are included.</summary>
    IReadOnlyList<ServiceStatus> Active { get; }

    /// <summary>Offers a service on this node. If a group has already activated the service, it starts
    /// immediately.</summary>
    /// <param name="service">The service's name. See the
    /// <see href="../docs/reference/limits.md#names">rules for names</see>.</param>
    /// <param name="factory">Sets up the service. It is called once for each group.</param>
    /// <returns>The offer. Dispose it to withdraw the service. The service keeps running in groups where it is already
    /// active.</returns>
    /// <exception cref="ArgumentException"><paramref name="service"/> is not valid.</exception>
    /// <exception cref="InvalidOperationException">A service of that name is already offered.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    IDisposable Offer(string service, ServiceFactory factory);
}
