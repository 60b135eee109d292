using Microsoft.Extensions.Configuration;
using NodeGroups.Protocol;

namespace NodeGroups.Processes;

/// <summary>
/// Collects a stand-alone host's settings from its configuration, environment and arguments. Most values are parsed
/// only at the end, so an invalid value does no harm if it is overridden.
/// </summary>
internal sealed partial class HostSettings
{
    private readonly List<Given> _given = [];
    private readonly NodeOptions _options = new();
    private readonly List<GroupStart> _groups = [];
    private string? _startAction;
    private string? _startArgument;
    private bool _watchesInput;
    private Given? _emptyKeyFile;

    /// <summary>
    /// Adds a value to a list setting, or replaces the value of any other setting. As in an application, values are
    /// trimmed, and an empty value sets nothing.
    /// </summary>
    /// <param name="name">The setting's name in the configuration.</param>
    /// <param name="text">The text.</param>
    /// <param name="locate">Returns the argument, the variable or the place in the configuration, for an error.</param>
    public void Add(string name, string text, Func<string> locate)
    {
        Given given = new(name, name == "startArgument" ? text : text.Trim(), locate, Get(name).Read);
        if (name == Seeds)
        {
            _given.AddRange(ConfiguredSeeds.Split(text).Select(seed => given with { Text = seed }));
        }
        else if (given.Text.Length > 0 || name == "startArgument")
        {
            _given.RemoveAll(one => one.Name == name && Get(name).Kind != HostSettingKind.List);
            _given.Add(given);
        }
        else if (name == KeyFile)
        {
            _emptyKeyFile = given;
        }
    }

    /// <summary>Adds a group with a strategy and a fan-out; null for the defaults.</summary>
    public void AddGroup(string name, string? strategy, string? fanout, Func<string> locate) =>
        _given.Add(new Given(Groups, name, locate, (host, text) => host.Join(text, strategy, fanout)));

    /// <summary>Sets a tag at once, so that variables and arguments override it. An empty value sets nothing.</summary>
    public void SetTag(string name, string value)
    {
        if (!string.IsNullOrWhiteSpace(value))
        {
            _options.Tags[name.Trim()] = value.Trim();
        }
    }

    public void Remove(string name) => _given.RemoveAll(one => one.Name == name);

    /// <param name="variables">The long spellings of the environment. The settings override them.</param>
    /// <param name="hasKeyVariable">Whether a short spelling gives a key.</param>
    /// <exception cref="HostStartException">A text is not valid.</exception>
    public HostPlan ToPlan(IConfigurationSection variables, bool hasKeyVariable)
    {
        if (variables.Exists())
        {
            OptionsReader.Read(variables, _options);
        }

        // An empty path for the key file must not silently disable encryption. Add it, so that reading fails.
        if (_emptyKeyFile is not null && !hasKeyVariable && _options.ConfiguredSecurity?.Security is null
            && !_given.Exists(static one => one.Name == KeyFile))
        {
            _given.Add(_emptyKeyFile);
        }

        foreach (Given given in _given)
        {
            try
            {
                given.Read(this, given.Text);
            }
            catch (Exception exception) when (exception is ArgumentException or FormatException or OverflowException)
            {
                string place = given.Locate();
                throw new HostStartException(
                    NodeExitCode.Usage, $"{place} {Get(given.Name).Rule}, not '{given.Text}'.", exception)
                {
                    IsArgumentError = place.StartsWith('-'),
                };
            }
        }

        return new HostPlan(_options, [.. _groups.DistinctBy(static one => one.Name)], _startAction, _startArgument)
        {
            IsFromUser = true,
            WatchesInput = _watchesInput,
        };
    }

    private static string ReadName(string text) => NameRules.IsValid(text) ? text : throw new FormatException();

    private static int ReadNumber(string text, int minimum, int maximum) =>
        SettingText.Read<int>(text) is var number && number >= minimum && number <= maximum
            ? number
            : throw new FormatException();

    private void ReadTag(string text)
    {
        string[] parts = text.Split('=', 2);
        SetTag(parts[0], parts is [{ Length: > 0 }, string value] ? value : throw new FormatException());
    }

    private void Join(string name, string? strategy, string? fanout)
    {
        GroupName group = new(ReadName(name));
        if (group.IsReserved)
        {
            throw new HostStartException(NodeExitCode.Usage, $"The group '{group}' is built in, and cannot be joined.");
        }

        GroupOptionsData options = GroupOptionsData.From(new GroupOptions())!;
        options = new(strategy ?? options.Strategy, string.Empty, fanout ?? options.Fanout);
        _groups.Add(new GroupStart(group, options, Members: null));
    }

    /// <summary>An unparsed value of a host's setting, with its source and the code that parses it.</summary>
    private sealed record Given(string Name, string Text, Func<string> Locate, Action<HostSettings, string> Read);
}
