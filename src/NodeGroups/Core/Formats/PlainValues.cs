using System.Collections;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups;

/// <summary>Recognizes the usual values of a type, in which each object has exactly its declared class, and no other
/// rule applies. A sender writes them with the declared metadata, because a contract modifier would turn off the fast
/// path of generated metadata. Immutable.</summary>
internal sealed class PlainValues
{
    /// <summary>Ends the walk through a cycle, which the serializer then reports.</summary>
    private const int DepthLimit = 32;

    private readonly JsonTypeRule _rule;
    private readonly List<Member> _members = [];
    private PlainValues? _items;

    private PlainValues(JsonTypeRule rule) => _rule = rule;

    /// <summary>Returns null if every value is plain.</summary>
    public static PlainValues? Of(JsonContract contract) => Find(contract.Root, contract, []);

    /// <summary>Returns false if a rule applies to some part of the value, or may apply.</summary>
    public bool Contains(object value, int depth = 0)
    {
        if (depth > DepthLimit || !_rule.IsPlain(value))
        {
            return false;
        }

        foreach (Member member in _members)
        {
            if (member.Get(value) is { } part && !member.Values.Contains(part, depth + 1))
            {
                return false;
            }
        }

        return _items?.ContainsItemsOf(value, depth + 1) != false;
    }

    private static PlainValues? Find(JsonTypeRule? rule, JsonContract contract, Dictionary<JsonTypeRule, PlainValues?> known)
    {
        if (rule is null)
        {
            return null;
        }

        if (known.TryGetValue(rule, out PlainValues? values))
        {
            return values;
        }

        known[rule] = values = new PlainValues(rule);
        foreach (JsonPropertyInfo property in rule.Members)
        {
            if (Find(contract.FindRule(property.PropertyType), contract, known) is { } part)
            {
                values._members.Add(new Member(property.Get!, part));
            }
        }

        values._items = rule.ItemType is { } item ? Find(contract.FindRule(item), contract, known) : null;
        bool isAlwaysPlain = rule.IsAlwaysPlain && values._members.Count == 0 && values._items is null;
        return known[rule] = isAlwaysPlain ? null : values;
    }

    private static int Count(IList list)
    {
        try
        {
            return list.Count;
        }
        catch (InvalidOperationException)
        {
            // The list is a default ImmutableArray, which the options may omit.
            return 0;
        }
    }

    private bool ContainsItemsOf(object collection, int depth)
    {
        if (collection is IList list)
        {
            for (int i = 0, count = Count(list); i < count; i++)
            {
                if (list[i] is { } item && !Contains(item, depth))
                {
                    return false;
                }
            }

            return true;
        }

        // Anything else may be a query, which must run only once.
        IEnumerable? items = collection is IDictionary map ? map.Values : collection as IReadOnlyCollection<object>;
        foreach (object? item in items ?? Array.Empty<object>())
        {
            if (item is not null && !Contains(item, depth))
            {
                return false;
            }
        }

        return items is not null;
    }

    private sealed record Member(Func<object, object?> Get, PlainValues Values);
}
