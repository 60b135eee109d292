using System.Globalization;

namespace NodeGroups.Protocol;

/// <summary>Names the flags by which a member's record says whether its application is starting or stopping, and in
/// which groups it runs jobs.</summary>
/// <remarks>A flag is a reserved name among the record's groups. Unlike a tag, it therefore arrives together with the
/// membership, so no view has a member without its flags.</remarks>
internal static class MemberFlags
{
    private const string Prefix = "nodegroups.flag.";

    /// <summary>Gets the flag of a node whose application has not finished starting.</summary>
    public static GroupName Starting { get; } = new(Prefix + "starting");

    /// <summary>Gets the flag of a node whose application has started to shut down.</summary>
    public static GroupName Stopping { get; } = new(Prefix + "stopping");

    /// <summary>Gets the flag of a record that has <see cref="JobsIn"/> for each group in which its node runs jobs.
    /// A record with too many groups has no flags.</summary>
    public static GroupName ListsJobs { get; } = new(Prefix + "jobs");

    /// <summary>Gets the flag of a node that counts waiting members toward the minimum of a job. Version 0.1.3024
    /// counts only those with <see cref="JobsIn"/>.</summary>
    public static GroupName CountsWaiting { get; } = new(Prefix + "waiting");

    /// <summary>Returns the flag of a node that runs a group's jobs. It contains a hash, because a group's name can
    /// already have the maximum length.</summary>
    public static GroupName JobsIn(GroupName group) => new($"{Prefix}jobs.{FormatHash(group)}");

    /// <summary>Returns the flag of a node that can run a group's only job, but leaves it to its owner.</summary>
    public static GroupName WaitingIn(GroupName group) => new($"{Prefix}waiting.{FormatHash(group)}");

    /// <summary>Returns whether a name is a flag, which may be one of a later release.</summary>
    public static bool IsFlag(GroupName name) => name.Value.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Returns whether a record has a flag.</summary>
    public static bool Contains(IReadOnlyList<GroupName> groupsAndFlags, GroupName flag)
    {
        for (int i = 0; i < groupsAndFlags.Count; i++)
        {
            if (groupsAndFlags[i] == flag)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns the groups of a record without its flags.</summary>
    public static IReadOnlyList<GroupName> Exclude(IReadOnlyList<GroupName> groupsAndFlags)
    {
        int flags = 0;
        for (int i = 0; i < groupsAndFlags.Count; i++)
        {
            flags += IsFlag(groupsAndFlags[i]) ? 1 : 0;
        }

        if (flags == 0)
        {
            return groupsAndFlags;
        }

        GroupName[] groups = new GroupName[groupsAndFlags.Count - flags];
        for (int i = 0, next = 0; next < groups.Length; i++)
        {
            if (!IsFlag(groupsAndFlags[i]))
            {
                groups[next++] = groupsAndFlags[i];
            }
        }

        return groups;
    }

    private static string FormatHash(GroupName group) =>
        OwnerHash.Of(group.Value).ToString("x16", CultureInfo.InvariantCulture);
}
