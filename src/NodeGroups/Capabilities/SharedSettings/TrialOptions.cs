using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace NodeGroups.Values;

/// <summary>Lets a trial bypass the singletons that keep options. Outside a trial, they behave as those of
/// .NET.</summary>
/// <remarks>Options can be made from other options. If a trial read those from a singleton, it would either leave a
/// refused value there, or find an old value and miss a failure.</remarks>
internal sealed class TrialOptions(SharedSettingsProvider provider, IServiceProvider services, FrameworkOptions framework)
{
    private const DynamicallyAccessedMemberTypes Constructor =
        DynamicallyAccessedMemberTypes.PublicParameterlessConstructor;

    private readonly FrameworkOptions _framework = framework;
    private bool _ignoresKeptValues;
    private bool _hasReadKeptValue;

    public static void Register(IServiceCollection registrations, SharedSettingsProvider provider)
    {
        Type? replaced = ReplaceDefault(registrations.AddOptions(), ServiceDescriptor.Singleton(typeof(IOptions<>), typeof(FirstValue<>)));
        registrations.AddSingleton(services => new TrialOptions(provider, services, new FrameworkOptions(registrations, services, replaced)));
        ReplaceDefault(registrations, ServiceDescriptor.Singleton(typeof(IOptionsMonitor<>), typeof(Monitor<>)));
    }

    /// <summary>Finds the failures of this instance, whose <see cref="IOptions{T}"/> keep what they have read first,
    /// and those of an instance that would start now.</summary>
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

    /// <summary>Leaves an implementation of the application's own in place.</summary>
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

    /// <summary>Options that do not follow the configuration stay single: frameworks keep state in them.</summary>
    private bool NeedsNew<T>() => provider.IsOnTrial && services.GetService<IOptionsChangeTokenSource<T>>() is not null;

    internal sealed class FirstValue<[DynamicallyAccessedMembers(Constructor)] T>(
        IOptionsFactory<T> factory, TrialOptions trial) : IOptions<T>, FrameworkOptions.IReplacement
        where T : class
    {
        private IOptions<T>? _original;
        private T? _value;
        private object? _lock;

        public T Value => trial.NeedsNew<T>()
            ? ReadOnTrial()
            : Volatile.Read(ref _value) ?? LazyInitializer.EnsureInitialized(ref _value, ref _lock, CreateFirst);

        public object GetOriginal() => LazyInitializer.EnsureInitialized(ref _original, () => trial._framework.CreateOriginal(factory));

        /// <summary>Options with an asynchronous validator cannot be created here. The host's start has left them in the
        /// original.</summary>
        private T CreateFirst() => Volatile.Read(ref _original)?.Value ?? trial._framework.Create(factory);

        private T ReadOnTrial()
        {
            if (trial._ignoresKeptValues || Volatile.Read(ref _value) is not { } kept)
            {
                return Create();
            }

            trial._hasReadKeptValue = true;
            return kept;
        }

        private T Create() => factory.Create(Options.DefaultName);
    }

    internal sealed class Monitor<[DynamicallyAccessedMembers(Constructor)] T>(
        IOptionsFactory<T> factory,
        IEnumerable<IOptionsChangeTokenSource<T>> sources,
        IOptionsMonitorCache<T> cache,
        TrialOptions trial) : OptionsMonitor<T>(factory, sources, cache)
        where T : class
    {
        private readonly IOptionsFactory<T> _factory = factory;

        public override T Get(string? name) =>
            trial.NeedsNew<T>() ? _factory.Create(name ?? Options.DefaultName) : base.Get(name);
    }
}
