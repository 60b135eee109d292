using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups;

/// <summary>Gives a received dictionary or set the comparer that its owner's constructor chose. JSON has only the
/// items, so a dictionary that ignores case would otherwise arrive case-sensitive.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Optional)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Optional)]
internal static class Comparers
{
    private const string Optional = "Without the comparer's metadata, the collection gets the default comparer.";

    private static readonly ConditionalWeakTable<Type, StrongBox<PropertyInfo?>> s_properties = [];

    /// <summary>Returns whether a member that receivers set is a dictionary or a set.</summary>
    public static bool ApplyTo(JsonPropertyInfo property) =>
        property is { Set: not null, CustomConverter: null, IsExtensionData: false }
        && property.AssociatedParameter is null or { IsMemberInitializer: true }
        && property.Options.TryGetTypeInfo(property.PropertyType, out JsonTypeInfo? json)
        && (json.Kind == JsonTypeInfoKind.Dictionary || json.Type.Name.EndsWith("Set`1", StringComparison.Ordinal));

    /// <summary>Returns a setter that keeps the comparer of the collection that it replaces.</summary>
    public static Action<object, object?> CreateSetter(JsonPropertyInfo property) =>
        (target, read) => property.Set!(target, Keep(JsonCopies.Try(() => property.Get!(target)), read));

    /// <summary>Returns a step that restores a comparer which generated metadata has replaced in an object initializer,
    /// as it does for <c>init</c> and <c>required</c>.</summary>
    public static Action<object> CreateRepair(JsonPropertyInfo property, JsonTypeInfo owner)
    {
        Lazy<object?> initial =
            new(() => JsonCopies.Try(() => owner.ConstructorAttributeProvider is ConstructorInfo constructor
            ? property.Get!(constructor.Invoke(new object?[constructor.GetParameters().Length]))
            : null));
        return target =>
        {
            if (property.Get!(target) is { } read && Keep(initial.Value, read) is var kept && kept != read)
            {
                (property.AttributeProvider as PropertyInfo)?.SetValue(target, kept);
            }
        };
    }

    /// <summary>Returns the items that were read, with the comparer of another collection. If that comparer would merge
    /// two of the sender's keys, the items stay as they are.</summary>
    public static object? Keep(object? initial, object? read)
    {
        if (initial is null || read is null || Find(initial) is not { } comparer || comparer.Equals(Find(read)))
        {
            return read;
        }

        // A frozen or immutable collection has no such constructor, but may be declared as an interface.
        object? copy =
            JsonCopies.Try(() => (FindConstructor(initial, read, comparer) ?? FindConstructor(read, read, comparer))
            ?.Invoke([read, comparer])
            ?? Array.Find(read.GetType().GetMethods(), IsImmutableCopy)?.Invoke(read, [comparer]));
        return copy is not null && Count(copy) == Count(read) ? copy : read;

        static bool IsImmutableCopy(MethodInfo method) =>
            method.Name is "WithComparer" or "WithComparers" && method.GetParameters().Length == 1;
    }

    private static int Count(object items) =>
        (items as ICollection)?.Count ?? ((IEnumerable)items).Cast<object>().Count();

    private static ConstructorInfo? FindConstructor(object model, object items, object comparer) =>
        Array.Find(model.GetType().GetConstructors(), constructor =>
            constructor.GetParameters() is [{ } first, { } second]
            && first.ParameterType.IsInstanceOfType(items) && second.ParameterType.IsInstanceOfType(comparer));

    private static object? Find(object collection) =>
        s_properties.GetValue(collection.GetType(), FindProperty).Value?.GetValue(collection);

    private static StrongBox<PropertyInfo?> FindProperty(Type collection) =>
        new(Array.Find(collection.GetProperties(), static property => property.Name is "Comparer" or "KeyComparer"));
}
