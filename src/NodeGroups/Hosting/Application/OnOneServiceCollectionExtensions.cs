using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Owners;

namespace NodeGroups;

/// <summary>Adds hosted services that run on one instance of an application.</summary>
public static class OnOneServiceCollectionExtensions
{
    /// <summary>Adds a hosted service that runs on only one instance at a time. If that instance shuts down or fails,
    /// the service moves to another instance.</summary>
    /// <typeparam name="T">The hosted service. Do not also register it with <c>AddHostedService</c>.</typeparam>
    /// <param name="services">The service collection. The application also needs <c>AddNodeGroups</c>.</param>
    /// <param name="name">The name of the live group that the instances join. Keep the name when you rename the type.
    /// Otherwise, both versions run during an upgrade.</param>
    /// <param name="options">The options. If null, the defaults apply.</param>
    /// <returns>The same service collection.</returns>
    /// <remarks>Each time this node becomes the owner, it creates a new <typeparamref name="T"/> in a new scope and
    /// starts it. When its ownership ends, the node stops and disposes the service. If the service throws, it is
    /// recreated after a delay, and the host keeps running. If its constructor needs a service that is not registered,
    /// the host does not start. The rules of <see cref="OwnerExtensions.RunOnOneAsync"/> apply: during a network
    /// partition, the service can run twice.</remarks>
    /// <exception cref="ArgumentException">The name is reserved or missing, or an option is out of range.</exception>
    /// <exception cref="InvalidOperationException">A hosted service with this name was already added.</exception>
    public static IServiceCollection AddHostedServiceOnOne<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>(
        this IServiceCollection services, GroupName name, OwnerOptions? options = null)
        where T : class, IHostedService
    {
        ArgumentNullException.ThrowIfNull(services);
        GroupArguments.ThrowIfNotDefinable(name);
        options?.Validate();
        OnOneName taken = new(name);
        if (services.Any(service => !service.IsKeyedService && taken.Equals(service.ImplementationInstance)))
        {
            throw new InvalidOperationException(
                $"A hosted service with the name '{name}' was already added. Give each service a unique name.");
        }

        return services.AddSingleton(taken).AddSingleton<IHostedService>(provider => new OnOneService(
            provider, name, options, static scope => ActivatorUtilities.CreateInstance<T>(scope))
        {
            SeemsCreatable = new ConstructorCheck(services, provider).CanCreate(typeof(T)),
            AlsoRegisteredType = services.Any(static service => Provides(service, typeof(T))) ? typeof(T) : null,
        });
    }

    /// <summary>Returns whether a registration gives objects of a type, under whatever service type.</summary>
    private static bool Provides(ServiceDescriptor service, Type type)
    {
        (Type? declared, object? instance, Delegate? factory) = service.IsKeyedService
            ? (service.KeyedImplementationType, service.KeyedImplementationInstance, (Delegate?)service.KeyedImplementationFactory)
            : (service.ImplementationType, service.ImplementationInstance, service.ImplementationFactory);
        return service.ServiceType == type || (declared ?? instance?.GetType() ?? factory?.Method.ReturnType) == type;
    }

    private sealed record OnOneName(GroupName Name);
}
