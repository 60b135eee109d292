namespace NodeGroups;

/// <summary>The services that one node offers, and those that its groups have activated. Thread-safe.</summary>
/// <remarks>A group activates a service by its name; see <see cref="IGroup.ActivateServiceAsync"/>. Each member then
/// runs its own code for that name. Code is never sent, so members can run different versions, and trimmed and natively
/// compiled programs can take part.</remarks>
public interface IServiceCatalogue
{
    /// <summary>Gets the names of the offered services, sorted.</summary>
    IReadOnlyList<string> Offered { get; }

    /// <summary>Gets the services that groups have activated on this node, sorted by group and name. Failed ones are
    /// included.</summary>
    IReadOnlyList<ServiceStatus> Active { get; }

    /// <summary>Offers a service. Groups that have activated it start it at once.</summary>
    /// <param name="service">The service's name. See <see cref="Protocol.NameRules"/>.</param>
    /// <param name="factory">Sets up the service. It is called once for each group.</param>
    /// <returns>The offer. Dispose it to withdraw the service; where it is active, it continues.</returns>
    /// <exception cref="ArgumentException"><paramref name="service"/> is not valid.</exception>
    /// <exception cref="InvalidOperationException">A service of that name is already offered.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    IDisposable Offer(string service, ServiceFactory factory);
}
