using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups;

/// <summary>
/// Predicts whether dependency injection can construct a single-instance hosted service, without constructing it. The
/// constructor may have side effects that are allowed only on the instance that runs the service.
/// </summary>
internal sealed class ConstructorCheck(IServiceCollection services, IServiceProvider provider)
{
    private readonly IServiceProviderIsService? _known = provider.GetService<IServiceProviderIsService>();
    private readonly Dictionary<Type, bool> _results = [];

    /// <summary>
    /// Returns whether all parameters of some constructor seem resolvable. Factories are not inspected.
    /// </summary>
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
