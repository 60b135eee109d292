using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups;

/// <summary>Finds out whether a container has what a type needs, without creating anything: a constructor may do what
/// only the owner of the work may do.</summary>
internal sealed class ConstructorCheck(IServiceCollection services, IServiceProvider provider)
{
    private readonly IServiceProviderIsService? _known = provider.GetService<IServiceProviderIsService>();
    private readonly Dictionary<Type, bool> _results = [];

    /// <summary>Returns whether a constructor seems to be satisfied. What factories need remains unknown.</summary>
    public bool CanCreate([DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] Type type)
    {
        // A type that needs itself finds the provisional result.
        if (_results.TryAdd(type, false))
        {
            _results[type] = !type.IsAbstract
                && type.GetConstructors().Any(constructor => constructor.GetParameters().All(CanResolve));
        }

        return _results[type];
    }

    private bool CanResolve(ParameterInfo parameter)
    {
        Type type = parameter.ParameterType;
        if (_known is null || parameter.HasDefaultValue)
        {
            return true;
        }

        if (parameter.GetCustomAttribute<FromKeyedServicesAttribute>() is { } keyed)
        {
            return (_known as IServiceProviderIsKeyedService)?.IsKeyedService(type, keyed.Key) ?? true;
        }

        ServiceDescriptor? last = services.LastOrDefault(one => !one.IsKeyedService && one.ServiceType == type);
        return _known.IsService(type) && (last?.ImplementationType is null || CanCreate(last.ImplementationType));
    }
}
