using NodeGroups.Values;

namespace NodeGroups;

/// <summary>Provides a method to select the members of a group by their tags.</summary>
public static class GroupSelectionExtensions
{
    /// <summary>Selects the members of a group that have a tag with the given value.</summary>
    /// <param name="group">The group.</param>
    /// <param name="tag">The tag's name.</param>
    /// <param name="value">The tag's value, which is case-sensitive.</param>
    /// <returns>A selection that stays up to date as the group's view changes.</returns>
    /// <exception cref="ArgumentException"><paramref name="tag"/> is not a valid name.</exception>
    public static GroupSelection Where(this IGroup group, string tag, string value)
    {
        ArgumentNullException.ThrowIfNull(group);
        return new GroupSelection(group, default).Where(tag, value);
    }
}
