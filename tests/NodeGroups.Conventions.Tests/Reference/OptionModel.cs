using System.Reflection;
using Microsoft.Extensions.Configuration;
using NodeGroups.Protocol;

namespace NodeGroups.Conventions.Tests;

/// <summary>The options as the code has them, under the names of the reference: <c>Gossip:Large:ChunkBytes</c> for
/// those of a node, <c>CallOptions.Timeout</c> for the others.</summary>
internal static class OptionModel
{
    private const BindingFlags Hidden = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly Type[] s_sections =
    [
        typeof(MembershipSettings), typeof(GossipSettings), typeof(LargePayloadSettings), typeof(GroupOptions),
        typeof(TransportLimits), typeof(ProcessSettings),
    ];

    /// <summary>Gets the types whose options are not part of <see cref="NodeOptions"/>.</summary>
    public static Type[] OtherTypes { get; } =
    [
        .. Packages.InApplications.SelectMany(assembly => assembly.GetExportedTypes())
            .Where(type => NameOf(type).EndsWith("Options", StringComparison.Ordinal))
            .Select(type => type.IsGenericTypeDefinition ? type.MakeGenericType(typeof(object)) : type)
            .Except([typeof(NodeOptions), .. s_sections]),
    ];

    /// <summary>Gets the options of a node that are properties.</summary>
    public static string[] NodeProperties { get; } = [.. FindProperties(typeof(NodeOptions), "")];

    /// <summary>Gets all properties, and all settings of a configuration.</summary>
    public static string[] Names { get; } =
    [
        .. NodeProperties
            .Union(OtherTypes.SelectMany(type => FindProperties(type, $"{NameOf(type)}.")))
            .Union((IEnumerable<string>)Internal("OptionsReader").GetMethod("FindPaths", Hidden)!.Invoke(null, [])!),
    ];

    /// <summary>Returns whether a configuration can set an option of a node or of a launch profile.</summary>
    public static bool IsConfigurable(string name) => name.Split('.') is [nameof(NodeProcessOptions), string setting]
        ? ((string[])Internal("LaunchProfileReader").GetField("s_known", Hidden)!.GetValue(null)!).Contains(setting)
        : (bool)Internal("OptionsReader").GetMethod("IsSetting", Hidden)!.Invoke(null, [name])!;

    /// <summary>Creates the object that has an option, with its defaults.</summary>
    public static object CreateRoot(string name) => name.Split('.') is [string type, _]
        ? Activator.CreateInstance(OtherTypes.Single(one => NameOf(one) == type))!
        : new NodeOptions();

    public static PropertyInfo? FindProperty(string name) => Locate(CreateRoot(name), name).Property;

    /// <summary>Returns the member whose comment describes an option. A few settings, such as <c>Security:Key</c>, are no
    /// property, but have a constant with their name.</summary>
    public static MemberInfo FindDescription(string name) => FindProperty(name)
        ?? (MemberInfo?)Internal("Transport.ConfiguredSecurity").GetField(name.Split(':')[^1], Hidden)
        ?? throw new InvalidOperationException($"No comment describes the option {name}.");

    /// <summary>Returns the type of an option, without <see cref="Nullable{T}"/>; null if it is no property.</summary>
    public static Type? TypeOf(string name) => FindProperty(name)?.PropertyType is { } type
        ? Nullable.GetUnderlyingType(type) ?? type
        : null;

    public static object? Get(object root, string name) =>
        Locate(root, name) is (var owner, { } property) ? property.GetValue(owner) : null;

    public static void Set(object root, string name, object value)
    {
        (object owner, PropertyInfo? property) = Locate(root, name);
        property!.SetValue(owner, value);
    }

    private static (object Owner, PropertyInfo? Property) Locate(object root, string name)
    {
        string[] path = name.Split('.')[^1].Split(':');
        object owner = root;
        foreach (string section in path[..^1])
        {
            // Only Security is null by default.
            owner = owner.GetType().GetProperty(section)!.GetValue(owner)
                ?? ClusterSecurity.FromKey(ClusterSecurity.CreateKey());
        }

        return (owner, owner.GetType().GetProperty(path[^1]));
    }

    private static IEnumerable<string> FindProperties(Type type, string prefix) =>
        type.GetProperties(BindingFlags.Instance | BindingFlags.Public)
            .Where(property => property.SetMethod is { IsPublic: true }
                && property.PropertyType != typeof(IConfigurationSection))
            .SelectMany(property => s_sections.Contains(property.PropertyType)
                ? FindProperties(property.PropertyType, $"{prefix}{property.Name}:")
                : [prefix + property.Name]);

    private static string NameOf(Type type) => type.Name.Split('`')[0];

    private static Type Internal(string name) => Packages.Core.GetType($"NodeGroups.{name}", throwOnError: true)!;
}
