using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace NodeGroups.Values;

/// <summary>Shows .NET its own <see cref="IOptions{T}"/>, where the container has our replacement.</summary>
/// <remarks>From version 11 on, <c>ValidateOnStart</c> stores options with an asynchronous validator in its own class, and
/// fails for any other. It gets that service while options of its own assembly are configured. A registration for each such
/// type would not do, because the application can add one after <c>AddSharedConfiguration</c>.</remarks>
/// <param name="registrations">The container's registrations.</param>
/// <param name="services">The container.</param>
/// <param name="original">The open type that was replaced; null if none was.</param>
internal sealed class FrameworkOptions(IServiceCollection registrations, IServiceProvider services, Type? original) : IServiceProvider
{
    private const DynamicallyAccessedMemberTypes Constructor = DynamicallyAccessedMemberTypes.PublicParameterlessConstructor;

    /// <summary>Our replacement of <see cref="IOptions{T}"/>.</summary>
    public interface IReplacement
    {
        object GetOriginal();
    }

    /// <summary>Creates the options without a name.</summary>
    public T Create<[DynamicallyAccessedMembers(Constructor)] T>(IOptionsFactory<T> usual)
        where T : class
    {
        if (typeof(T).Assembly != typeof(Options).Assembly)
        {
            return usual.Create(Options.DefaultName);
        }

        ServiceDescriptor[] setups = [.. registrations.Where(static one => !one.IsKeyedService && one.ServiceType == typeof(IConfigureOptions<T>))];
        if (Array.Exists(setups, static setup => setup.ImplementationFactory is null))
        {
            return usual.Create(Options.DefaultName);
        }

        return new OptionsFactory<T>(
            setups.Select(setup => (IConfigureOptions<T>)setup.ImplementationFactory!(this)),
            services.GetServices<IPostConfigureOptions<T>>(),
            services.GetServices<IValidateOptions<T>>()).Create(Options.DefaultName);
    }

    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Reference types share their generic code.")]
    [UnconditionalSuppressMessage("Trimming", "IL2055", Justification = "Readers of options keep their constructor.")]
    [UnconditionalSuppressMessage("Trimming", "IL2067", Justification = "AddOptions keeps the constructors of its types.")]
    [UnconditionalSuppressMessage("Trimming", "IL2077", Justification = "AddOptions keeps the constructors of its types.")]
    public IOptions<T> CreateOriginal<[DynamicallyAccessedMembers(Constructor)] T>(IOptionsFactory<T> factory)
        where T : class => (IOptions<T>)ActivatorUtilities.CreateInstance(services, original!.MakeGenericType(typeof(T)), factory);

    object? IServiceProvider.GetService(Type serviceType)
    {
        object? service = services.GetService(serviceType);
        return service is IReplacement replacement ? replacement.GetOriginal() : service;
    }
}
