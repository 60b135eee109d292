using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace NodeGroups;

/// <summary>Applies what an application has registered for <see cref="NodeOptions"/>, in the order of .NET's options
/// pattern. <c>IOptionsFactory</c> cannot do that, because the node's options start from the environment
/// variables.</summary>
internal sealed class RegisteredOptions(IServiceProvider provider, NodeOptions options)
{
    private readonly IConfiguration? _configuration = provider.GetService<IConfiguration>();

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
                setup.Run(options);
            }
            else
            {
                RunChecked(step);
            }
        }

        foreach (IPostConfigureOptions<NodeOptions> step in provider.GetServices<IPostConfigureOptions<NodeOptions>>())
        {
            step.PostConfigure(Options.DefaultName, options);
        }

        AddProblems(FindMisspeltSections());
    }

    /// <summary>Adds the failures of the application's own validators to the problems of the options.</summary>
    public void Validate() => AddProblems(provider.GetServices<IValidateOptions<NodeOptions>>()
        .SelectMany(validator => validator.Validate(Options.DefaultName, options)?.Failures ?? []));

    /// <summary>Runs a <c>Configure</c>. If it binds the section <c>NodeGroups</c>, that section is also checked,
    /// because the binder ignores unknown settings. A section with another name may be shared with other
    /// options.</summary>
    private void RunChecked(IConfigureOptions<NodeOptions> step)
    {
        int known = options.BoundSections.Count;
        step.Configure(options);
        foreach (string path in options.BoundSections.Skip(known))
        {
            if (_configuration?.GetSection(path) is { } section && OptionsReader.IsDefaultSection(section))
            {
                NodeOptions scratch = new();
                OptionsReader.Read(section, scratch);
                AddProblems(scratch.ConfigurationProblems);
            }
        }
    }

    private IEnumerable<string> FindMisspeltSections()
    {
        if (_configuration is null)
        {
            return [];
        }

        IConfigurationSection[] passed = [.. Sections.OfType<IConfigurationSection>()];
        MisspeltSections misspelt =
            new(_configuration, [.. passed.Select(static one => one.Path), .. options.BoundSections]);
        List<string?> problems = [.. passed.Select(misspelt.Describe)];

        // Binding registers this service. It does not reveal a section that is missing, so assume the usual name.
        if (!passed.Any(OptionsReader.IsDefaultSection)
            && provider.GetService<IOptionsChangeTokenSource<NodeOptions>>() is not null)
        {
            problems.Add(misspelt.DescribeTypo(_configuration.GetSection(OptionsReader.DefaultSection)));
        }

        return problems.OfType<string>();
    }

    private void AddProblems(IEnumerable<string> problems) =>
        options.ConfigurationProblems = [.. options.ConfigurationProblems, .. problems];
}
