using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups;

/// <summary>Provides convenience methods for the services of a group.</summary>
public static class ServiceExtensions
{
    /// <summary>Activates a service on every member, with a configuration of any type.</summary>
    /// <typeparam name="T">The configuration's type.</typeparam>
    /// <param name="group">The group.</param>
    /// <param name="service">The service's name.</param>
    /// <param name="configuration">The configuration, at most 64 KiB of JSON.</param>
    /// <param name="type">The JSON metadata of the configuration's type.</param>
    /// <param name="cancellationToken">Cancels waiting. The members still activate the service.</param>
    /// <returns>See <see cref="IGroup.ActivateServiceAsync"/>.</returns>
    /// <exception cref="ArgumentException">The name is not valid, or the configuration is too large.</exception>
    /// <exception cref="UnknownGroupException">This node no longer knows the group.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    public static ValueTask<GroupReply<bool>> ActivateServiceAsync<T>(
        this IGroup group,
        string service,
        T configuration,
        JsonTypeInfo<T> type,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(group);
        JsonElement value = new JsonFormat<T>(type).WriteElement(configuration);
        return group.ActivateServiceAsync(service, value, cancellationToken);
    }
}
