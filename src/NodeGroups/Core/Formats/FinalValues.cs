using System.Text.Json.Serialization.Metadata;

namespace NodeGroups;

/// <summary>Makes the sender's value of a scalar without a public setter final. Other setters may change that member
/// while the object is read, for example by adding their items to a total.</summary>
internal static class FinalValues
{
    /// <summary>The values of the objects that this thread is reading, those of the innermost object last.</summary>
    [ThreadStatic]
    private static List<Assignment>? t_pending;

    /// <summary>Gets the position for <see cref="Discard"/>.</summary>
    public static int Count => t_pending?.Count ?? 0;

    /// <summary>Wraps a member's setter, so that <see cref="Restore"/> can repeat it.</summary>
    public static Action<object, object?> Record(JsonPropertyInfo property, Action<object, object?> set) =>
        (owner, value) =>
        {
            set(owner, value);
            (t_pending ??= []).Add(new Assignment(owner, property.Get!, set, value));
        };

    /// <summary>Sets each recorded member of an object again, if it has changed.</summary>
    public static void Restore(object owner)
    {
        while (t_pending is [.., { } last] pending && ReferenceEquals(last.Owner, owner))
        {
            pending.RemoveAt(pending.Count - 1);
            if (!Equals(last.Get(owner), last.Value))
            {
                last.Set(owner, last.Value);
            }
        }
    }

    /// <summary>Forgets the objects that a failed read has left.</summary>
    public static void Discard(int position) => t_pending?.RemoveRange(position, t_pending.Count - position);

    private sealed record Assignment(object Owner, Func<object, object?> Get, Action<object, object?> Set, object? Value);
}
