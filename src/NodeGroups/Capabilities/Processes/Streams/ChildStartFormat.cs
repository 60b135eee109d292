using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using NodeGroups.Protocol;

namespace NodeGroups.Processes;

/// <summary>Formats and parses the line of options that a parent sends to a new child node.</summary>
internal sealed class ChildStartFormat : LineFormat<ChildStart>
{
    public static ChildStartFormat Instance { get; } = new();

    protected override void Write(Fields fields, ChildStart value)
    {
        fields
            .Add("version", value.Version.ToString(CultureInfo.InvariantCulture))
            .Add("question", value.Proof.Challenge)
            .Add("answer", value.Proof.Response)
            .Add("parent", value.Parent.ToString())
            .Add("name", value.Name)
            .Add("listen", value.Listen.ToString())
            .Add("advertise", value.Advertise?.ToString())
            .Add("cluster", value.ClusterId)
            .Add("zone", value.Zone)
            .Add("join-timeout", value.JoinTimeout.ToString("c", CultureInfo.InvariantCulture))
            .Add("membership", WriteSettings(value.Membership, static () => SettingsJson.Default.MembershipSettings))
            .Add("gossip", WriteSettings(value.Gossip, static () => SettingsJson.Default.GossipSettings))
            .Add("transport", WriteSettings(value.Transport, static () => SettingsJson.Default.TransportLimits))
            .Add("random-seed", value.RandomSeed?.ToString(CultureInfo.InvariantCulture))
            .Add("start-action", value.StartAction)
            .Add("start-argument", value.StartArgument)
            .Add("allow-remote-stop", value.AllowRemoteStop ? "yes" : null);
        SecurityFields.Write(fields, value.Security);
        AddAddresses(fields, "seed", value.Seeds);
        AddOptions(fields, "default", value.GroupDefaults);
        if (value.Group is { } group)
        {
            fields.Add("group", group.Name.Value).Add("defined", group.Members is null ? null : "yes");
            AddOptions(fields, "group", group.Options);
            AddAddresses(fields, "member", group.Members ?? []);
        }
    }

    protected override ChildStart Read(Fields fields) => new()
    {
        Version = fields.Get<int>("version"),
        Proof = new ChildProof(fields.Get("question"), fields.Get("answer")),
        Parent = fields.Get<NodeId>("parent"),
        Name = fields.Get("name"),
        Listen = fields.Get<NodeAddress>("listen"),
        Advertise = fields.Find<NodeAddress>("advertise"),
        Seeds = fields.All<NodeAddress>("seed"),
        ClusterId = fields.Get("cluster"),
        Zone = fields.Find("zone"),
        JoinTimeout = fields.Get<TimeSpan>("join-timeout"),
        Membership = ReadSettings(fields.Find("membership"), static () => SettingsJson.Default.MembershipSettings),
        Gossip = ReadSettings(fields.Find("gossip"), static () => SettingsJson.Default.GossipSettings),
        Transport = ReadSettings(fields.Find("transport"), static () => SettingsJson.Default.TransportLimits),
        Security = SecurityFields.Read(fields),
        GroupDefaults = ReadOptions(fields, "default"),
        RandomSeed = fields.Find<ulong>("random-seed"),
        Group = fields.Find("group") is { } group ? ReadGroup(fields, group) : null,
        StartAction = fields.Find("start-action"),
        StartArgument = fields.Find("start-argument"),
        AllowRemoteStop = fields.Has("allow-remote-stop"),
    };

    private static GroupStart ReadGroup(Fields fields, string name) => new(
        new GroupName(name),
        ReadOptions(fields, "group") ?? throw new FormatException("The options of the group are missing."),
        fields.Has("defined") ? fields.All<NodeAddress>("member") : null);

    private static void AddOptions(Fields fields, string name, GroupOptionsData? options) => fields
        .Add($"{name}-strategy", options?.Strategy)
        .Add($"{name}-parameters", options?.Parameters)
        .Add($"{name}-fanout", options?.Fanout);

    private static GroupOptionsData? ReadOptions(Fields fields, string name) =>
        fields.Find($"{name}-strategy") is { } strategy
            ? new GroupOptionsData(strategy, fields.Get($"{name}-parameters"), fields.Get($"{name}-fanout"))
            : null;

    private static void AddAddresses(Fields fields, string name, IReadOnlyList<NodeAddress> addresses)
    {
        foreach (NodeAddress address in addresses)
        {
            fields.Add(name, address.ToString());
        }
    }

    /// <summary>Omits default settings, because few parents change them, and parsing JSON slows the child's
    /// startup.</summary>
    private static string? WriteSettings<T>(T settings, Func<JsonTypeInfo<T>> type)
        where T : class, new() =>
        settings.Equals(new T()) ? null : JsonSerializer.Serialize(settings, type());

    private static T ReadSettings<T>(string? json, Func<JsonTypeInfo<T>> type)
        where T : class, new()
    {
        try
        {
            return json is not null && JsonSerializer.Deserialize(json, type()) is { } settings ? settings : new T();
        }
        catch (JsonException exception)
        {
            throw new FormatException(exception.Message, exception);
        }
    }
}
