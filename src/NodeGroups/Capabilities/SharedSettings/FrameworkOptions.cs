using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace NodeGroups.Values;

/// <summary>Gives .NET's own code the original implementation of <see cref="IOptions{T}"/>, instead of the replacement
/// that shared configuration registers.</summary>
/// <remarks>
/// <para>From .NET 11, <c>ValidateOnStart</c> stores options that have an asynchronous validator in .NET's own
/// implementation, and fails with any other. .NET resolves that implementation while it configures its own options
/// types. So this class acts as the service provider for .NET's types, and returns the original.</para>
/// <para>Registering the original per options type would not work, because the application can add types after
/// <c>AddSharedConfiguration</c>.</para>
/// </remarks>
/// <param name="registrations">The service registrations.</param>
/// <param name="services">The application's service provider.</param>
/// <param name="original">The open generic type of .NET's implementation; null if it was not replaced.</param>
internal sealed class FrameworkOptions(IServiceCollection registrations, IServiceProvider services, Type? original) : IServiceProvider
{
    private const DynamicallyAccessedMemberTypes Constructor = DynamicallyAccessedMemberTypes.PublicParameterlessConstructor;

    /// <summary>Marks this library's replacement of <see cref="IOptions{T}"/>, and gives access to .NET's
    /// original.</summary>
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
