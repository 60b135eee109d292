using NodeGroups.Values;

namespace NodeGroups;

/// <summary>Chooses members by their tags.</summary>
public static class GroupSelectionExtensions
{
    /// <summary>Selects the members of a group that have a tag.</summary>
    /// <param name="group">The group.</param>
    /// <param name="tag">The tag's name.</param>
    /// <param name="value">Its value, which is case-sensitive.</param>
    /// <returns>The selection, which follows the group's view.</returns>
    /// <exception cref="ArgumentException"><paramref name="tag"/> is not a valid name.</exception>
    public static GroupSelection Where(this IGroup group, string tag, string value)
    {
        ArgumentNullException.ThrowIfNull(group);
        return new GroupSelection(group, []).Where(tag, value);
    }
}
