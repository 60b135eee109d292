using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups;

/// <summary>
/// The rule for an application's JSON: a value arrives whole, or its sender throws. This class finds the
/// <see cref="JsonTypeRule"/> of each part of a declared type, once. <see cref="JsonSender{T}"/> and
/// <see cref="JsonReceiver{T}"/> apply those rules as contract modifiers. Immutable.
/// </summary>
/// <remarks>The rule does not reach into computed properties, which receivers skip, into <c>object</c> members, which
/// arrive as JSON, or into the application's converters.</remarks>
internal sealed class JsonContract
{
    private readonly Type _root;
    private readonly JsonSerializerOptions _options;
    private readonly Dictionary<Type, JsonTypeRule> _rules = [];

    private JsonContract(JsonTypeInfo root)
    {
        (_root, _options) = (root.Type, root.Options);
        VisitDeclared(root.Type);
        foreach (JsonTypeRule rule in _rules.Values)
        {
            FillsMembers |= rule.FillsMembers;
            HasParameters |= rule.HasParameters;
            HasDoubtfulProperties |= rule.Doubtful.Count > 0;
        }
    }

    /// <summary>Gets the rule of the declared type itself.</summary>
    public JsonTypeRule? Root => FindRule(_root);

    public bool FillsMembers { get; }

    /// <summary>Gets whether some part has a constructor parameter that could be renamed.</summary>
    public bool HasParameters { get; }

    public bool HasDoubtfulProperties { get; }

    /// <summary>Gets the metadata that writes a copy for comparison.</summary>
    public JsonTypeInfo Copies => field ??= JsonCopies.CreateOptions(_options, static (_, _) => true).GetTypeInfo(_root);

    /// <summary>Gets the same metadata without the computed properties, which may throw in a copy.</summary>
    public JsonTypeInfo CopiesWithoutComputed =>
        field ??= JsonCopies.CreateOptions(_options, IsCompared).GetTypeInfo(_root);

    /// <summary>Returns the contract of a declared type; null if its metadata must be used as it is.</summary>
    /// <param name="type">The metadata that values are declared with.</param>
    /// <param name="isFromResolver">
    /// True if the options' resolver is known to have created the metadata. Otherwise, the metadata is replaced only if
    /// the options return the same instance, because the application may have customized it.
    /// </param>
    public static JsonContract? Find(JsonTypeInfo type, bool isFromResolver)
    {
        if (type.Kind == JsonTypeInfoKind.None || type.OriginatingResolver is not { } resolver
            || resolver.GetType().Assembly == typeof(JsonContract).Assembly)
        {
            return null;
        }

        try
        {
            // The serializer does the same when it handles the first value.
            type.Options.MakeReadOnly();
            return isFromResolver || type.Options.GetTypeInfo(type.Type) == type ? new JsonContract(type) : null;
        }
        catch (Exception exception) when (exception is InvalidOperationException or NotSupportedException)
        {
            // The metadata is invalid or incomplete. The serializer reports that if a value needs the missing part.
            return null;
        }
    }

    public JsonTypeRule? FindRule(Type type) => _rules.GetValueOrDefault(Nullable.GetUnderlyingType(type) ?? type);

    /// <summary>Creates the metadata again, and lets a modifier change each part that has a rule.</summary>
    /// <returns>Null if two names differ only in a case that is ignored, or if the application's resolver serves only
    /// its own options.</returns>
    public JsonTypeInfo? Modify(Action<JsonTypeRule, JsonTypeInfo> modifier, bool ignoresCase = false)
    {
        JsonSerializerOptions options = new(_options)
        {
            PropertyNameCaseInsensitive = _options.PropertyNameCaseInsensitive || ignoresCase,
            TypeInfoResolver = _options.TypeInfoResolver!.WithAddedModifier(type =>
            {
                if (_rules.TryGetValue(type.Type, out JsonTypeRule? rule))
                {
                    modifier(rule, type);
                }
            }),
        };
        options.MakeReadOnly();
        try
        {
            foreach (Type part in _rules.Keys)
            {
                // The serializer would create the metadata of a derived type, and fail, only with the first such value.
                options.GetTypeInfo(part);
            }

            return options.GetTypeInfo(_root);
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }

    private bool IsCompared(JsonTypeInfo type, JsonPropertyInfo property) =>
        FindRule(type.Type)?.IsComputed(property.Name) != true;

    private void VisitDeclared(Type type) => Visit(type)?.OnDeclared();

    private JsonTypeRule? Visit(Type type)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (_rules.TryGetValue(type, out JsonTypeRule? known))
        {
            return known;
        }

        if (!_options.TryGetTypeInfo(type, out JsonTypeInfo? json) || json.Kind == JsonTypeInfoKind.None
            || ReadableTypes.IsWriteOnly(json))
        {
            return null;
        }

        JsonTypeRule rule = _rules[type] = new JsonTypeRule(json);
        foreach (JsonPropertyInfo member in rule.Members)
        {
            VisitDeclared(member.PropertyType);
        }

        if (rule.ItemType is { } item)
        {
            VisitDeclared(item);
        }

        foreach (JsonDerivedType derived in json.PolymorphismOptions?.DerivedTypes ?? [])
        {
            if (derived.DerivedType != type && Visit(derived.DerivedType) is { } inner
                && derived.TypeDiscriminator is null)
            {
                inner.OnUnnamed(type);
            }
        }

        return rule;
    }
}
