using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace NodeGroups;

/// <summary>Applies what an application has registered for <see cref="NodeOptions"/>, in the order of .NET's options
/// pattern. <c>IOptionsFactory</c> cannot do that, because the node's options start from the environment
/// variables.</summary>
internal sealed class RegisteredOptions(IServiceProvider provider, NodeVariables variables, NodeOptions options)
{
    private readonly IConfiguration? _configuration = provider.GetService<IConfiguration>();

    /// <summary>The paths of the sections that .NET's binder has bound.</summary>
    private readonly List<string> _bound = [];

    /// <summary>Gets the sections that were passed to <c>AddNodeGroups</c>.</summary>
    public IReadOnlyList<IConfiguration> Sections { get; } =
        [.. provider.GetServices<NodeOptionsSection>().Select(static one => one.Configuration)];

    /// <summary>Runs the callbacks of <c>AddNodeGroups</c> and <c>Configure</c>, and then those of
    /// <c>PostConfigure</c>.</summary>
    public void Apply()
    {
        foreach (IConfigureOptions<NodeOptions> step in provider.GetServices<IConfigureOptions<NodeOptions>>())
        {
            if (step is NodeOptionsSetup setup)
            {
                options.OnBound = security => RecordBinding(security);
                setup.Run(options);
            }
            else
            {
                options.OnBound = ReadAgain;
                step.Configure(options);
            }
        }

        options.OnBound = ReadAgain;
        foreach (IPostConfigureOptions<NodeOptions> step in provider.GetServices<IPostConfigureOptions<NodeOptions>>())
        {
            step.PostConfigure(Options.DefaultName, options);
        }

        options.OnBound = null;
        AddProblems(FindMisspeltSections());
    }

    /// <summary>Adds the failures of the application's own validators to the problems of the options.</summary>
    public void Validate() => AddProblems(provider.GetServices<IValidateOptions<NodeOptions>>()
        .SelectMany(validator => validator.Validate(Options.DefaultName, options)?.Failures ?? []));

    /// <summary>Records the section that the binder has bound.</summary>
    /// <returns>That section; null if it is not part of the application's configuration.</returns>
    private IConfigurationSection? RecordBinding(IConfigurationSection security)
    {
        if (ConfigurationPath.GetParentPath(security.Path) is not { } path)
        {
            return null;
        }

        _bound.Add(path);

        // All sections of one configuration share its reload token.
        return security.GetReloadToken() == _configuration?.GetReloadToken() ? _configuration.GetSection(path) : null;
    }

    /// <summary>Reads a bound section as <c>AddNodeGroups</c> does. The binder ignores unknown settings, and reads
    /// 24:00:00 as 24 days. In Native AOT, it also skips addresses and strategies.</summary>
    private void ReadAgain(IConfigurationSection security)
    {
        if (RecordBinding(security) is not { } section)
        {
            return;
        }

        IReadOnlyList<string> before = options.ConfigurationProblems;
        OptionsReader.Read(section, options);
        options.ConfigurationProblems = before;

        // A section with another name may be shared with other options.
        if (OptionsReader.IsDefaultSection(section))
        {
            // An error gives the option's value as an example, which must not be what the binder has misread.
            NodeOptions defaults = new();
            OptionsReader.Read(section, defaults);
            AddProblems(defaults.ConfigurationProblems);
        }
    }

    private IEnumerable<string> FindMisspeltSections()
    {
        if (_configuration is null)
        {
            return [];
        }

        IConfigurationSection[] passed = [.. Sections.OfType<IConfigurationSection>()];
        MisspeltSections misspelt = new(_configuration, [.. passed.Select(static one => one.Path), .. _bound]);
        List<string?> problems = [.. passed.Select(misspelt.Describe)];

        // Binding registers this service. It does not reveal a section that is missing, so assume the usual name.
        if (!passed.Any(OptionsReader.IsDefaultSection)
            && provider.GetService<IOptionsChangeTokenSource<NodeOptions>>() is not null)
        {
            IConfigurationSection usual = _configuration.GetSection(OptionsReader.DefaultSection);
            problems.Add(misspelt.Describe(usual));
            if (passed.Length + _bound.Count == 0 && usual.GetChildren().Any(IsIgnored))
            {
                problems.Add($"The section that is bound to NodeOptions does not exist. Did you mean {usual.Path}?");
            }
        }

        return problems.OfType<string>();
    }

    /// <summary>Returns whether a setting of an unread section has no effect. Environment variables apply
    /// anyway.</summary>
    private bool IsIgnored(IConfigurationSection setting) =>
        OptionsReader.IsOptionOrSection(setting.Key) && !variables.HasLong(setting.Key)
        && setting.AsEnumerable().Any(static one => !string.IsNullOrWhiteSpace(one.Value));

    private void AddProblems(IEnumerable<string> problems) =>
        options.ConfigurationProblems = [.. options.ConfigurationProblems, .. problems];
}
