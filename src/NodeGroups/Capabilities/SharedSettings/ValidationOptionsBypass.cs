using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace NodeGroups.Values;

/// <summary>Replaces the <c>IOptions</c> and <c>IOptionsMonitor</c> singletons, so that the validation of shared
/// settings can bypass their caches. At other times the replacements behave like .NET's implementations.</summary>
/// <remarks>Options can depend on other options. If validation read those from a cache, it would either leave a
/// rejected value in the cache, or see an old value and miss a failure.</remarks>
internal sealed class ValidationOptionsBypass(SharedSettingsProvider provider, IServiceProvider services, FrameworkOptions framework)
{
    private const DynamicallyAccessedMemberTypes Constructor =
        DynamicallyAccessedMemberTypes.PublicParameterlessConstructor;

    private readonly FrameworkOptions _framework = framework;
    private bool _ignoresKeptValues;
    private bool _hasReadKeptValue;

    public static void Register(IServiceCollection registrations, SharedSettingsProvider provider)
    {
        Type? replaced = ReplaceDefault(registrations.AddOptions(), ServiceDescriptor.Singleton(typeof(IOptions<>), typeof(CachedOptions<>)));
        registrations.AddSingleton(services => new ValidationOptionsBypass(provider, services, new FrameworkOptions(registrations, services, replaced)));
        ReplaceDefault(registrations, ServiceDescriptor.Singleton(typeof(IOptionsMonitor<>), typeof(Monitor<>)));
    }

    /// <summary>Finds the failures of this running instance, whose <see cref="IOptions{T}"/> keep their first value,
    /// and the failures of an instance that would start now.</summary>
    public List<OptionsFailure> FindFailures(Func<List<OptionsFailure>> build)
    {
        _hasReadKeptValue = false;
        List<OptionsFailure> running = build();
        if (!_hasReadKeptValue)
        {
            return running;
        }

        _ignoresKeptValues = true;
        List<OptionsFailure> starting = build();
        _ignoresKeptValues = false;
        return [.. starting, .. running.Except(starting).Select(static failure => failure with { IsLocal = true })];
    }

    /// <summary>Replaces .NET's default implementation, but not one that the application registered.</summary>
    /// <returns>The implementation that was replaced; null for none.</returns>
    private static Type? ReplaceDefault(IServiceCollection registrations, ServiceDescriptor replacement)
    {
        Type? replaced = null;
        for (int i = 0; i < registrations.Count; i++)
        {
            if (registrations[i] is { IsKeyedService: false, Lifetime: ServiceLifetime.Singleton } present
                && present.ServiceType == replacement.ServiceType
                && present.ImplementationType?.Assembly == typeof(Options).Assembly)
            {
                replaced = present.ImplementationType;
                registrations[i] = replacement;
            }
        }

        return replaced;
    }

    /// <summary>Options that are not bound to the configuration are never recreated, because frameworks keep state in
    /// them.</summary>
    private bool NeedsNew<T>() =>
        provider.IsValidating && services.GetService<IOptionsChangeTokenSource<T>>() is not null;

    /// <summary>An <see cref="IOptions{T}"/> that never caches a value created while shared settings are
    /// validated.</summary>
    internal sealed class CachedOptions<[DynamicallyAccessedMembers(Constructor)] T>(
        IOptionsFactory<T> factory, ValidationOptionsBypass bypass) : IOptions<T>, FrameworkOptions.IReplacement
        where T : class
    {
        private IOptions<T>? _original;
        private T? _value;
        private object? _lock;

        public T Value => bypass.NeedsNew<T>()
            ? ReadForValidation()
            : Volatile.Read(ref _value) ?? LazyInitializer.EnsureInitialized(ref _value, ref _lock, CreateFirst);

        public object GetOriginal() => LazyInitializer.EnsureInitialized(ref _original, () => bypass._framework.CreateOriginal(factory));

        /// <summary>Options with an asynchronous validator cannot be created here. The host's startup stored them in
        /// the original implementation.</summary>
        private T CreateFirst() => Volatile.Read(ref _original)?.Value ?? bypass._framework.Create(factory);

        private T ReadForValidation()
        {
            if (bypass._ignoresKeptValues || Volatile.Read(ref _value) is not { } kept)
            {
                return Create();
            }

            bypass._hasReadKeptValue = true;
            return kept;
        }

        private T Create() => factory.Create(Options.DefaultName);
    }

    /// <summary>An options monitor that bypasses its cache while shared settings are validated.</summary>
    internal sealed class Monitor<[DynamicallyAccessedMembers(Constructor)] T>(
        IOptionsFactory<T> factory,
        IEnumerable<IOptionsChangeTokenSource<T>> sources,
        IOptionsMonitorCache<T> cache,
        ValidationOptionsBypass bypass) : OptionsMonitor<T>(factory, sources, cache)
        where T : class
    {
        private readonly IOptionsFactory<T> _factory = factory;

        public override T Get(string? name) =>
            bypass.NeedsNew<T>() ? _factory.Create(name ?? Options.DefaultName) : base.Get(name);
    }
}
