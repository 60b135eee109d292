using System.ComponentModel;
using Microsoft.Extensions.Configuration;
using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>Settings for a node's child nodes, and for remote requests to shut the node down or start a child. By
/// default, the node rejects both kinds of remote request.</summary>
public sealed class ProcessSettings
{
    /// <summary>The largest possible <see cref="ChildLimit"/>.</summary>
    internal const int ChildLimitMaximum = 4096;

    private IEnumerable<string> _unreadableProfiles = [];

    /// <summary>Gets or sets how many children the node can have. Exceeding the limit throws
    /// <c>SpawnFailedException</c> with <c>LimitReached</c>.</summary>
    /// <value>64 by default; 0 to 4,096.</value>
    public int ChildLimit { get; set; } = 64;

    /// <summary>Gets or sets how many children can be starting concurrently. Additional children wait for their turn,
    /// and the wait does not count towards their <c>StartTimeout</c>. The default is never less than 4.</summary>
    /// <value>Twice the number of CPUs by default, at least 4; 1 to 1,024.</value>
    public int SpawnConcurrencyLimit { get; set; } = Math.Max(4, 2 * Environment.ProcessorCount);

    /// <summary>Gets or sets the launcher that starts the children. The default launcher starts processes on this
    /// machine.</summary>
    /// <value><see cref="NodeLaunchers.Process"/> by default.</value>
    public INodeLauncher Launcher { get; set; } = NodeLaunchers.Process;

    /// <summary>Gets or sets a value indicating whether other members may shut this node down.</summary>
    /// <value>False by default.</value>
    public bool AllowRemoteStop { get; set; }

    /// <summary>Gets or sets a value indicating whether other members may ask this node to start a child from one of
    /// its <c>LaunchProfiles</c>.</summary>
    /// <value>False by default.</value>
    public bool AllowRemoteSpawn { get; set; }

    /// <summary>Gets or sets a callback that allows or rejects each remote request to shut this node down or to start a
    /// child.</summary>
    /// <value>Null by default: every member may do what these settings and <see cref="NodeOptions.Authorize"/>
    /// allow.</value>
    /// <remarks>The caller's ID is only as trustworthy as the transport.</remarks>
    public Func<CallContext, bool>? Authorize { get; set; }

    /// <summary>Gets the launch profiles: the named <c>NodeProcessOptions</c> from which other members may start
    /// children. A caller can change only the child's name and its <c>StartArgument</c>.</summary>
    /// <value>None by default.</value>
    public IDictionary<string, NodeProcessOptions> LaunchProfiles { get; init; } =
        new Dictionary<string, NodeProcessOptions>(StringComparer.Ordinal);

    /// <summary>Gets or sets the configuration section of <see cref="LaunchProfiles"/>. This property is only for the
    /// configuration binder.</summary>
    /// <value>Null by default: there is no configuration.</value>
    /// <remarks>The property reports the profiles that the binder would silently ignore.</remarks>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [ConfigurationKeyName(nameof(LaunchProfiles))]
    public IConfigurationSection? LaunchProfilesSection
    {
        get;
        set
        {
            field = value;
            _unreadableProfiles = value?.GetChildren()
                .Where(profile => !LaunchProfiles.ContainsKey(profile.Key))
                .Select(profile => $"{profile.Path} cannot be read, because a value in it has the wrong type.") ?? [];
        }
    }

    internal ProcessSettings Copy() => new()
    {
        ChildLimit = ChildLimit,
        SpawnConcurrencyLimit = SpawnConcurrencyLimit,
        Launcher = Launcher,
        AllowRemoteStop = AllowRemoteStop,
        AllowRemoteSpawn = AllowRemoteSpawn,
        Authorize = Authorize,
        LaunchProfiles = LaunchProfiles is null
            ? null!
            : new Dictionary<string, NodeProcessOptions>(LaunchProfiles, StringComparer.Ordinal),
    };

    internal IEnumerable<SettingRule> Validate()
    {
        SettingRule[] problems = SettingRule.FindBroken(
            new(ChildLimit is >= 0 and <= ChildLimitMaximum, "ChildLimit must be from 0 to 4,096.", nameof(ChildLimit)),
            new(SpawnConcurrencyLimit is >= 1 and <= 1_024, "SpawnConcurrencyLimit must be from 1 to 1,024.",
                nameof(SpawnConcurrencyLimit)),
            new(Launcher is not null, "Launcher must not be null."),
            new(LaunchProfiles is not null, "LaunchProfiles must not be null."));
        if (LaunchProfiles is null)
        {
            return problems;
        }

        List<SettingRule> all =
            [.. problems, .. _unreadableProfiles.Select(static text => new SettingRule(false, text))];
        foreach (KeyValuePair<string, NodeProcessOptions> profile in LaunchProfiles)
        {
            if (!NameRules.IsValid(profile.Key) || profile.Value is null)
            {
                SettingRule rule = new(false, $"'{profile.Key}' is not a valid name, or its profile is null.");
                all.Add(rule.In(nameof(LaunchProfiles)));
            }
        }

        return all;
    }
}
