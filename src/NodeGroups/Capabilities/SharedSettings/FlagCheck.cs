using System.Collections;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Runtime;

namespace NodeGroups.Values;

/// <summary>Validates the feature flags of Microsoft.FeatureManagement, if the application uses it, so that a mistyped
/// shared setting is rejected.</summary>
/// <remarks>It evaluates no flag: filters can have side effects and need a request, and an evaluation stops at the
/// first filter that decides.</remarks>
internal sealed class FlagCheck(IServiceCollection registrations, IServiceProvider services)
{
    private readonly Lazy<Type?> _definitions = new(() => registrations
        .Select(static registration => registration.ServiceType)
        .FirstOrDefault(static type => type.FullName == FeatureManagementAccessor.DefinitionProvider));

    /// <summary>Reads all flags anew, on this thread.</summary>
    public List<OptionsFailure> FindFailures()
    {
        List<OptionsFailure> failures = [];
        ForEachFlag((library, name, plain) => failures.AddRange(FindMistakes(library, name, plain).Select(
            mistake => new OptionsFailure(_definitions.Value!, name, $"The flag '{name}' is not valid. {mistake}"))));
        return failures;
    }

    /// <summary>Reads every setting that an evaluation of the flags could read.</summary>
    /// <param name="record">Wraps the library's reads, to separate them from this class's own reads, which include
    /// hidden flags.</param>
    public void ReadAll(Action<Action> record) => ForEachFlag((library, name, _) => record(() =>
    {
        if (FindMistakes(library, name, plain: null).Count == 0)
        {
            ReadDeferredParts(library, library.Parse(name));
        }
    }));

    private void ForEachFlag(Action<FeatureManagementAccessor, string, IConfigurationSection?> visit)
    {
        if (_definitions.Value is not { } type)
        {
            return;
        }

        try
        {
            using IServiceScope scope = services.CreateScope();
            using FeatureManagementAccessor? library = FeatureManagementAccessor.Open(scope.ServiceProvider, type);
            foreach ((string name, IConfigurationSection? plain) in library?.ListFlags() ?? [])
            {
                visit(library!, name, plain);
            }
        }
        catch (Exception)
        {
            // A check that cannot run, as with another library version or after trimming, must not block settings.
        }
    }

    /// <summary>Reads the parts that the library, a filter or the application reads only in a request.</summary>
    private static void ReadDeferredParts(FeatureManagementAccessor library, object? definition)
    {
        object? allocation = FeatureManagementAccessor.Read(definition, "Allocation");
        _ = Items(allocation, "User").Concat(Items(allocation, "Group")).ToList();
        _ = Items(definition, "EnabledFor")
            .Where(use => FeatureManagementAccessor.Read(use, "Name") is not string name
                || library.FindFilters(name)?.Any(library.IsLibraryType) != true)
            .Select(static use => FeatureManagementAccessor.Read(use, "Parameters"))
            .Concat(Items(definition, "Variants")
                .Select(static one => FeatureManagementAccessor.Read(one, "ConfigurationValue")))
            .OfType<IConfiguration>()
            .SelectMany(static section => section.AsEnumerable())
            .ToList();
    }

    private static List<string> FindMistakes(
        FeatureManagementAccessor library, string name, IConfigurationSection? plain)
    {
        List<string> mistakes = [];
        if ((plain?.Value is { Length: > 0 } value ? value : plain?["EnabledFor"]) is { Length: > 0 } text
            && !bool.TryParse(text, out _))
        {
            mistakes.Add($"'{text}' is neither true nor false.");
        }

        // An empty name is valid: it disables the filter that a file defines at this index. A null item is valid too.
        IEnumerable<IConfigurationSection> uses = plain?.GetSection("EnabledFor").GetChildren() ?? [];
        if (uses.Any(static use => use.Exists() && use["Name"] is null))
        {
            mistakes.Add("""A filter has no name. Write "EnabledFor": [{ "Name": "..." }].""");
        }

        Try(() =>
        {
            object? definition = library.Parse(name);
            foreach (object filter in Items(definition, "EnabledFor"))
            {
                Try(() => CheckFilter(library, filter, mistakes));
            }

            foreach (object range in Items(FeatureManagementAccessor.Read(definition, "Allocation"), "Percentile"))
            {
                if (FeatureManagementAccessor.Read(range, "From") is double from
                    && FeatureManagementAccessor.Read(range, "To") is double to
                    && (from < 0 || from > to || to > 100))
                {
                    mistakes.Add("A percentile range must satisfy 0 <= from <= to <= 100.");
                }
            }
        });
        return mistakes;

        void Try(Action check)
        {
            try
            {
                check();
            }
            catch (Exception exception)
            {
                mistakes.Add(ExceptionText.Describe(exception));
            }
        }
    }

    private static void CheckFilter(FeatureManagementAccessor library, object use, List<string> mistakes)
    {
        if (FeatureManagementAccessor.Read(use, "Name") is not string name
            || name.ToUpperInvariant() is "ALWAYSON" or "ON"
            || library.FindFilters(name) is not { } filters)
        {
            return;
        }

        if (filters.Length == 0 && library.NeedsAllFilters)
        {
            mistakes.Add($"The application has no feature filter named '{name}'.");
        }

        foreach (object filter in filters)
        {
            // Targeting filters validate percentages when they bind, but use a group's name only during a request.
            object? settings = library.Bind(filter, FeatureManagementAccessor.Read(use, "Parameters"));
            if (library.IsLibraryType(settings) && Items(FeatureManagementAccessor.Read(settings, "Audience"), "Groups")
                .Any(static group => FeatureManagementAccessor.Read(group, "Name", missing: "") is null))
            {
                mistakes.Add("A group in the flag's audience has no name.");
            }

            if (library.IsLibraryType(settings)
                && FeatureManagementAccessor.Read(settings, "Value") is < 0 or > 100 or < 0d or > 100d)
            {
                mistakes.Add("The flag's percentage is missing, or is not between 0 and 100.");
            }
        }
    }

    private static IEnumerable<object> Items(object? owner, string property) =>
        (FeatureManagementAccessor.Read(owner, property) as IEnumerable)?.OfType<object>() ?? [];
}
