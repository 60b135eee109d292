using System.Collections;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>The reason why the values of a type cannot arrive whole.</summary>
/// <param name="Message">The sender's error, with the member and the fix.</param>
/// <param name="IsExempt">Recognizes the values that happen to lose nothing; null if there are none.</param>
internal sealed record JsonRefusal(string Message, Func<object, bool>? IsExempt = null)
{
    /// <summary>Refuses a public field that the metadata omits.</summary>
    public static JsonRefusal? OfOmittedFields(JsonTypeInfo json) => OfMembers(
        json,
        TypeState.ListOmittedFields(json),
        "would not arrive. Set IncludeFields in the JSON options or in [JsonSourceGenerationOptions], or mark the "
            + "field with [JsonInclude] or [JsonIgnore].");

    /// <summary>Refuses an object whose private state is the value. Next to public members, such state is taken for a
    /// cache, except in .NET's own types, such as <c>BigInteger</c> and <c>StringBuilder</c>.</summary>
    /// <param name="json">The object's metadata.</param>
    /// <param name="read">The number of members that receivers read.</param>
    /// <param name="skipped">The number of members that receivers skip.</param>
    /// <param name="privateState">The fields that receivers do not restore.</param>
    public static JsonRefusal? OfPrivateState(JsonTypeInfo json, int read, int skipped, List<FieldInfo> privateState)
    {
        Type type = json.Type;
        bool hasState = privateState.Exists(static field => !IsLock(field));
        bool isOpaque = TypeState.IsOfDotNet(type)
            ? (read == 0 && skipped > 0) || (hasState && (read == 0 || type.Assembly == typeof(object).Assembly))
            : hasState && read + skipped == 0;
        if (!isOpaque || type.IsAbstract)
        {
            return null;
        }

        object? empty = type.IsValueType ? json.CreateObject?.Invoke() : null;
        return new JsonRefusal(
            $"This {ExceptionText.NameOf(type)} would lose data, because its state is not public. Use public "
                + "properties or another type, add a JsonConverter, or mark the member that holds the value with "
                + "[JsonIgnore].",
            value => value.Equals(empty));
    }

    /// <summary>Refuses a stack, and a collection that holds more than its items.</summary>
    public static JsonRefusal? OfCollection(JsonTypeInfo json)
    {
        if (TypeState.IsStack(json.Type))
        {
            return new JsonRefusal(
                $"This {ExceptionText.NameOf(json.Type)} would arrive in reverse order. Use a list or an array.",
                static stack => !((IEnumerable)stack).Cast<object>().Skip(1).Any());
        }

        List<MemberInfo> members = [];
        for (Type? level = json.Type; level is { IsArray: false } && !TypeState.IsOfDotNet(level); level = level.BaseType)
        {
            members.AddRange(TypeState.ListPublicState(level));
        }

        return members.Count == 0 ? null : OfMembers(
            json,
            members.FindAll(member => !DescribesItems(member, json.Type.BaseType)),
            "would not arrive, because a collection travels as its items. Use a class that has the items as a "
                + "property, or mark the member with [JsonIgnore].");
    }

    private static bool IsLock(FieldInfo field) =>
        field is { IsInitOnly: true, IsPublic: false } && (field.FieldType == typeof(object) || field.FieldType == typeof(Lock));

    /// <summary>Returns whether a member of a collection may follow from its items. A collection that does not derive
    /// from another keeps the items in a field of its own, which its computed properties read.</summary>
    private static bool DescribesItems(MemberInfo member, Type? baseType) =>
        member.Name is "Count" or "Capacity" or "Comparer" or "Keys" or "Values" or "IsReadOnly" or "IsFixedSize"
            or "IsSynchronized" or "SyncRoot"
        || (member is PropertyInfo { CanWrite: false } property && TypeState.FindBackingField(property) is null
            && baseType?.IsAssignableTo(typeof(IEnumerable)) != true);

    /// <summary>Refuses members that do not travel, unless they have the values of a new object.</summary>
    private static JsonRefusal? OfMembers(JsonTypeInfo json, List<MemberInfo> members, string problem)
    {
        if (members.Count == 0)
        {
            return null;
        }

        Lazy<object?> fresh = new(() => json.CreateObject?.Invoke());
        return new JsonRefusal(
            $"{ExceptionText.NameOf(json.Type)}.{string.Join(", ", members.Select(static one => one.Name))} {problem}",
            value => fresh.Value is { } other
                && members.TrueForAll(member => Equals(Read(member, value), Read(member, other))));
    }

    private static object? Read(MemberInfo member, object owner) =>
        member is FieldInfo field ? field.GetValue(owner) : ((PropertyInfo)member).GetValue(owner);
}
