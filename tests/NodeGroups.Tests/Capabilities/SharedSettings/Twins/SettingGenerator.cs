namespace NodeGroups.Tests;

/// <summary>A value for a key, or its removal if the JSON is null.</summary>
internal sealed record SettingWrite(string Key, string? Json)
{
    public override string ToString() => $"{Key} = {Json?[..Math.Min(Json.Length, 400)] ?? "(removed)"}";
}

/// <summary>Makes valid files for <see cref="TwinShop"/>, and writes of which some are wrong.</summary>
internal sealed class SettingGenerator(Random random, bool mergesById)
{
    private const string Listed = "feature_management:feature_flags";

    private readonly Dictionary<string, Func<string>> _valuesOfUsedKeys = [];

    public string NextFile() => ObjectOf(
        ("Database", "\"own\""),
        ("Limits", ObjectOf(("Min", "0"), ("Max", Number()), ("Admins", Admins()), ("Servers", Servers()))),
        ("FeatureManagement", ObjectOf([.. TwinShop.Flags.Select(flag => (flag, NamedFlag()))])),
        ("feature_management", ObjectOf(("feature_flags", ArrayOf(ListedFlag)))));

    public SettingWrite NextWrite()
    {
        if (_valuesOfUsedKeys.Count > 0 && random.Next(5) < 2)
        {
            return NextWriteOf(OneOf([.. _valuesOfUsedKeys.Keys]));
        }

        (string path, Func<string> value) = random.Next(2) == 0 ? NextOption() : NextFlag();
        string key = OneOf(path, path, path.ToUpperInvariant(), path.ToLowerInvariant());
        _valuesOfUsedKeys[key] = value;
        return new SettingWrite(key, value());
    }

    public SettingWrite NextWriteOf(string usedKey) =>
        new(usedKey, random.Next(3) == 0 ? null : _valuesOfUsedKeys[usedKey]());

    private (string, Func<string>) NextOption() => OneOf<(string, Func<string>)>(
        ("Limits", () => OrNull(ObjectOf(("Min", Limit()), ("max", Limit()), ("Admins", Admins())))),
        ("Limits:Min", Limit),
        ("Limits:Max", Limit),
        ("Limits:Note", () => OneOf("null", "\"\"", "\"\\u00e4\\n\"", $"\"{new string('x', 32_000)}\"")),
        ("Limits:Admins", () => OrNull(Admins())),
        ($"Limits:Admins:{random.Next(4)}", Name),
        ("Limits:Servers", () => OrNull(Servers())),
        ("Database", () => OrNull(Name())));

    private (string, Func<string>) NextFlag()
    {
        string flag = OneOf(TwinShop.Flags);
        return OneOf<(string, Func<string>)>(
            ($"FeatureManagement:{flag}", NamedFlagOrMistake),
            ($"FeatureManagement:{flag}:EnabledFor", () => ArrayOf(Filter)),
            ("FeatureManagement", () => ObjectOf([.. TwinShop.Flags.Select(name => (name, NamedFlagOrMistake()))])),
            (Listed, () => mergesById ? $"[{ListedFlag()}]" : OrNull(ArrayOf(ListedFlag))),
            ($"{Listed}:{flag}", () => $$"""{"id":"{{flag}}","enabled":{{SwitchOrMistake()}}}"""),
            ($"{Listed}:{random.Next(2)}:enabled", SwitchOrMistake));
    }

    private string Number() => $"{random.Next(10)}";

    private string Limit() => random.Next(6) == 0 ? "\"abc\"" : OrNull(Number());

    private string Name() => OneOf("\"ann\"", "\"bob\"", "\"eve\"");

    private string Admins() => ArrayOf(Name, most: OneOf(3, 3, 12));

    private string Servers() => ArrayOf(() => ObjectOf(("Host", Name()), ("Port", Number())));

    private string Switch() => OneOf("true", "false");

    private string SwitchOrMistake() => random.Next(4) == 0 ? "\"ture\"" : Switch();

    private string Filter() => $$$"""{"Name":"Percentage","Parameters":{"Value":{{{OneOf(0, 100)}}}}}""";

    private string NamedFlag() => OneOf(
        Switch(), ObjectOf(("EnabledFor", ArrayOf(Filter)), ("RequirementType", OneOf("\"All\"", "\"Any\""))));

    private string NamedFlagOrMistake() =>
        random.Next(6) == 0 ? OneOf("\"ture\"", """{"RequirementType":"Some"}""") : OrNull(NamedFlag());

    private string ListedFlag()
    {
        string conditions = ObjectOf(("client_filters", ArrayOf(Filter)));
        return $$"""{"id":"{{OneOf(TwinShop.Flags)}}","enabled":{{Switch()}},"conditions":{{conditions}}}""";
    }

    private string OrNull(string json) => random.Next(6) == 0 ? "null" : json;

    private string ArrayOf(Func<string> item, int most = 2) =>
        $"[{string.Join(',', Enumerable.Range(0, random.Next(most + 1)).Select(_ => item()))}]";

    /// <summary>Returns an object with most of the properties.</summary>
    private string ObjectOf(params (string Name, string Json)[] properties)
    {
        IEnumerable<string> kept =
            properties.Where(_ => random.Next(4) > 0).Select(one => $"\"{one.Name}\":{one.Json}");
        return $"{{{string.Join(',', kept)}}}";
    }

    private T OneOf<T>(params T[] choices) => choices[random.Next(choices.Length)];
}
