using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace NodeGroups.Values;

/// <summary>Accesses the application's Microsoft.FeatureManagement by reflection, so that feature flags can be
/// validated without a dependency on that package. A missing type, property or method yields null. Create one object
/// per validation.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = Optional)]
[UnconditionalSuppressMessage("Trimming", "IL2055", Justification = Optional)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Optional)]
[UnconditionalSuppressMessage("Trimming", "IL2076", Justification = Optional)]
[UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Reference types share their generic code.")]
internal sealed class FeatureManagementAccessor : IDisposable
{
    public const string DefinitionProvider = Prefix + "IFeatureDefinitionProvider";

    private const string Prefix = "Microsoft.FeatureManagement.";
    private const string Optional = "The check that needs a trimmed member is skipped.";
    private const string Suffix = "filter";
    private const StringComparison AnyCase = StringComparison.OrdinalIgnoreCase;

    private readonly IServiceProvider _scope;
    private readonly object _parser;
    private readonly IConfiguration _configuration;
    private readonly bool _mayLackSection;
    private readonly Lazy<(string Name, object Filter)[]?> _filters;

    private FeatureManagementAccessor(
        IServiceProvider scope, object parser, IConfiguration configuration, bool mayLackSection)
    {
        (_scope, _parser, _configuration, _mayLackSection) = (scope, parser, configuration, mayLackSection);
        _filters = new(CreateFilters);
    }

    /// <summary>Gets whether evaluating a flag is known to throw if its filter is not registered.</summary>
    public bool NeedsAllFilters => Find("FeatureManagementOptions") is { } type
        && _scope.GetService(typeof(IOptions<>).MakeGenericType(type)) is IOptions<object> options
        && Read(options.Value, "IgnoreMissingFeatureFilters") is false;

    /// <summary>Creates a separate instance of the application's feature definition provider. The original must not be
    /// used, because it would cache the settings under validation.</summary>
    /// <returns>Null if the flags do not come from the configuration.</returns>
    public static FeatureManagementAccessor? Open(IServiceProvider scope, Type definitionProvider)
    {
        object original = scope.GetRequiredService(definitionProvider);
        Type type = original.GetType();
        if (type.FullName != Prefix + "ConfigurationFeatureDefinitionProvider")
        {
            return null;
        }

        // Only its private fields reveal which configuration and options it was given.
        FieldInfo[] fields = type.GetFields(BindingFlags.Instance | BindingFlags.NonPublic);
        ConstructorInfo? constructor = type.GetConstructors().MaxBy(static one => one.GetParameters().Length);
        object?[] arguments = Array.ConvertAll(
            constructor?.GetParameters() ?? [],
            parameter => Array.Find(fields, one => one.FieldType == parameter.ParameterType)?.GetValue(original));
        if (arguments is not [IConfiguration configuration, ..])
        {
            return null;
        }

        object parser = constructor!.Invoke(arguments);
        PropertyInfo? fallback = type.GetProperty("RootConfigurationFallbackEnabled");
        fallback?.SetValue(parser, fallback.GetValue(original));

        // The whole configuration has other settings, too, which are not meant as flags.
        bool mayLackSection = fallback?.GetValue(parser) is true && configuration is IConfigurationSection;
        return new FeatureManagementAccessor(scope, parser, configuration, mayLackSection);
    }

    /// <summary>Returns a property's value, or <paramref name="missing"/> if there is no such property.</summary>
    public static object? Read(object? owner, string property, object? missing = null) =>
        owner?.GetType().GetProperty(property)?.GetMethod is { } getter ? Call(getter, owner) : missing;

    /// <summary>Returns the flags of both schemas. A flag that may be a plain Boolean comes with its section.</summary>
    /// <remarks>The library's own list would end at the first flag that it cannot parse.</remarks>
    public IEnumerable<(string Name, IConfigurationSection? Plain)> ListFlags()
    {
        IConfigurationSection named = _configuration.GetSection("FeatureManagement");
        IConfigurationSection listed = _configuration.GetSection("feature_management");
        IConfiguration plain = _mayLackSection && !named.Exists() && !listed.Exists() ? _configuration : named;
        return listed.GetSection("feature_flags").GetChildren()
            .Select(static flag => (Name: flag["id"] ?? "", Plain: (IConfigurationSection?)null))
            .Where(static flag => flag.Name.Length > 0)
            .Concat(plain.GetChildren().Select(static flag => (flag.Key, (IConfigurationSection?)flag)));
    }

    /// <summary>Returns a flag's <c>FeatureDefinition</c>, or throws what the library throws.</summary>
    public object? Parse(string flag) =>
        Call(_parser.GetType().GetMethod("GetFeatureDefinitionAsync", [typeof(string)]), _parser, flag)
            is Task { IsCompleted: true } parsed ? Read(parsed, "Result") : null;

    /// <summary>Returns the filters that match a name; null if the filters cannot be determined.</summary>
    public object[]? FindFilters(string name) =>
        _filters.Value?.Where(one => MatchesName(one.Name, name)).Select(static one => one.Filter).ToArray();

    /// <summary>Returns the settings that a filter makes of its parameters, or throws what the filter throws.</summary>
    public object? Bind(object filter, object? parameters) =>
        parameters is IConfiguration && Find("IFilterParametersBinder") is { } binder && binder.IsInstanceOfType(filter)
            ? Call(binder.GetMethod("BindParameters", [typeof(IConfiguration)]), filter, parameters)
            : null;

    /// <summary>Returns whether an object is of one of the library's types.</summary>
    public bool IsLibraryType(object? value) => value?.GetType().Assembly == _parser.GetType().Assembly;

    public void Dispose() => (_parser as IDisposable)?.Dispose();

    private static object? Call(MethodInfo? method, object owner, params object?[] arguments) =>
        method?.Invoke(owner, BindingFlags.DoNotWrapExceptions, binder: null, arguments, culture: null);

    /// <summary>Follows the library's rule: a flag may omit a filter's namespace.</summary>
    private static bool MatchesName(string filter, string name) =>
        name.Equals(filter, AnyCase) || name.Equals(filter[(filter.LastIndexOf('.') + 1)..], AnyCase);

    private Type? Find(string name) => _parser.GetType().Assembly.GetType(Prefix + name);

    private (string Name, object Filter)[]? CreateFilters()
    {
        if (Find("IFeatureFilterMetadata") is not { } type
            || Find("FilterAliasAttribute") is not { } alias
            || alias.GetProperty("Alias") is null)
        {
            return null;
        }

        try
        {
            return [.. _scope.GetServices(type).OfType<object>().Select(filter => (NameOf(filter.GetType()), filter))];
        }
        catch (Exception)
        {
            // A scoped filter may need a request, which does not make the flag invalid.
            return null;
        }

        string NameOf(Type filter) => Read(filter.GetCustomAttribute(alias), "Alias") as string
            ?? (filter.Name.EndsWith(Suffix, AnyCase) ? filter.Name[..^Suffix.Length] : filter.Name);
    }
}
