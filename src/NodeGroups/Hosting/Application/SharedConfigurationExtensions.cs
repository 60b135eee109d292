using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Values;

namespace NodeGroups;

/// <summary>Adds the cluster's shared settings to an application's configuration.</summary>
public static class SharedConfigurationExtensions
{
    /// <summary>Lets shared settings override the specified sections of the configuration while the application runs.
    /// The settings are the values in <see cref="SharedConfiguration.Map"/>.</summary>
    /// <param name="builder">The application builder. Also call <c>AddNodeGroups</c>, before or after this
    /// method.</param>
    /// <param name="sections">The sections that members may change, such as <c>FeatureManagement</c> or
    /// <c>Shop:Limits</c>. Call this method again to add more sections.</param>
    /// <returns>The same builder.</returns>
    /// <remarks>
    /// <para>Shared settings override the sources that were added before the first call. They are available in the
    /// <c>StartAsync</c> methods of hosted services and later, but not in their constructors. So keep valid defaults in
    /// <c>appsettings.json</c>, and read options through <c>IOptionsMonitor&lt;T&gt;</c>.</para>
    /// <para>If a setting makes the binding or validation of the application's options fail, it is logged and ignored.
    /// The same applies to a mistyped flag of Microsoft.FeatureManagement.</para>
    /// </remarks>
    /// <exception cref="ArgumentException">No section is given, or a section is not a valid path or is within
    /// <c>NodeGroups</c>.</exception>
    public static IHostApplicationBuilder AddSharedConfiguration(
        this IHostApplicationBuilder builder, params string[] sections)
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (AddSections(builder.Properties, sections) is { } shared)
        {
            SharedSettingsProvider provider = new();
            builder.Configuration.Add(provider);
            Register(builder.Services, builder.Configuration.Build(), provider, shared);
        }

        return builder;
    }

    /// <summary>Lets shared settings override the specified sections of the configuration. Use this overload with
    /// <c>Host.CreateDefaultBuilder</c>, for example in an application with a <c>Startup</c> class.</summary>
    /// <inheritdoc cref="AddSharedConfiguration(IHostApplicationBuilder, string[])"/>
    public static IHostBuilder AddSharedConfiguration(this IHostBuilder builder, params string[] sections)
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (AddSections(builder.Properties, sections) is { } shared)
        {
            SharedSettingsProvider provider = new();
            builder.ConfigureAppConfiguration((_, configuration) => configuration.Add(provider));
            builder.ConfigureServices((host, services) => Register(services, (IConfigurationRoot)host.Configuration, provider, shared));
        }

        return builder;
    }

    /// <returns>The sections at the first call for a builder, and null at further ones.</returns>
    private static SharedSections? AddSections(IDictionary<object, object> properties, string[] sections)
    {
        SharedSections.ThrowIfInvalid(sections);
        if (properties.TryGetValue(typeof(SharedSections), out object? earlier))
        {
            ((SharedSections)earlier).Add(sections);
            return null;
        }

        SharedSections shared = new();
        shared.Add(sections);
        properties[typeof(SharedSections)] = shared;
        return shared;
    }

    private static void Register(
        IServiceCollection registrations, IConfigurationRoot configuration, SharedSettingsProvider provider, SharedSections shared)
    {
        provider.Root = configuration;
        ValidationOptionsBypass.Register(registrations, provider);
        registrations.AddHostedService(services =>
        {
            BoundOptions options = new(registrations, services);
            FlagCheck flags = new(registrations, services);
            return new SharedSettingsService(
                services, shared, provider, () => new SettingValidation(provider, options, flags));
        });
    }
}
