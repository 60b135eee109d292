using Microsoft.Extensions.Logging;

namespace NodeGroups.Runtime;

/// <summary>Log lines about shared values and tags: 1700 to 1719.</summary>
internal static partial class ValueLog
{
    /// <remarks>Check <c>IsComplete</c> where missing values harm.</remarks>
    [LoggerMessage(1700, LogLevel.Warning,
        "This node has no full copy of the values of group {Group} yet, so some may be missing or old. It continues to "
        + "fetch them. If this lasts, look for a member that does not answer.")]
    public static partial void CopyIsSlow(ILogger logger, GroupName group);

    /// <remarks>Or make the type accept it.</remarks>
    [LoggerMessage(1701, LogLevel.Warning,
        "The value of {Key} in map {Map} of group {Group} counts as missing, because it cannot be read as {Type}. Set "
        + "it again: {Reason}")]
    public static partial void Unreadable(
        ILogger logger, string key, string map, GroupName group, string type, string reason, Exception? exception);

    [LoggerMessage(1702, LogLevel.Error,
        "Group {Group} has more values than a member accepts, so this node lacks {Count} or more. Remove values until "
        + "there are at most 16,384 with 16 MiB.")]
    public static partial void Overfull(ILogger logger, GroupName group, int count);

    [LoggerMessage(1703, LogLevel.Warning,
        "Dropped {Count} of the entries of group {Group} that another member sent, for breaking the rules of shared "
        + "values. Check that all members are nodes of this library.")]
    public static partial void Invalid(ILogger logger, int count, GroupName group);

    [LoggerMessage(1704, LogLevel.Debug, "Could not exchange the values of group {Group} with {Member}: {Reason}")]
    public static partial void ExchangeFailed(ILogger logger, GroupName group, Member member, string reason);

    [LoggerMessage(1705, LogLevel.Debug, "Could not gossip values of group {Group}; members fetch them: {Reason}")]
    public static partial void GossipFailed(ILogger logger, GroupName group, string reason);

    /// <remarks>If the node made writes that were not copied, or after an
    /// <see href="../docs/reference/older-releases.md#with-nodes-of-011443">upgrade from 0.1.1443</see>, check the values. Find missing ones in
    /// the subfolder <c>aside</c>.</remarks>
    [LoggerMessage(1706, LogLevel.Warning,
        "The data folder has missed removals in group {Group} that no member remembers. Its older entries of that "
        + "group, {Count} in all, move to its subfolder aside, and the members' values replace them.")]
    public static partial void FolderOutdated(ILogger logger, GroupName group, int count);

    [LoggerMessage(1707, LogLevel.Warning,
        "Left out {Count} of the log lines about shared values. Look at the lines before this one.")]
    public static partial void Suppressed(ILogger logger, long count);

    /// <remarks>Check the latest values. Stop one node at a time, or give some a data folder.</remarks>
    [LoggerMessage(1708, LogLevel.Warning,
        "This node leaves group {Group}, and no other member has confirmed that it has all its values, {Count} in "
        + "all. Unless a data folder has them, some may be lost.")]
    public static partial void NotHandedOver(ILogger logger, GroupName group, int count);

    /// <remarks>Set the values again. See <see href="../docs/values.md#keep-values-through-a-deployment">how to keep
    /// them</see>.</remarks>
    [LoggerMessage(1709, LogLevel.Warning,
        "This node leaves group {Group} with the last copy of its values, {Count} in all. No node that stays has taken "
        + "them. To keep values, join the group and await GetValuesAsync before an instance is ready, or use a data "
        + "folder.")]
    public static partial void LastCopyDropped(ILogger logger, GroupName group, int count);

    /// <remarks>Remove those that <see href="../docs/reference/values.md#when-a-removed-value-can-return">have returned</see>
    /// again.</remarks>
    [LoggerMessage(1710, LogLevel.Warning,
        "This node has missed removals in group {Group} that no member remembers. It cannot tell whether they concern "
        + "its older values, {Count} in all, and keeps these. Check the group for values that were removed.")]
    public static partial void MissedRemovals(ILogger logger, GroupName group, int count);

    /// <remarks>See <see href="../docs/values.md#choose-and-change-a-type">how to change a type</see>.</remarks>
    [LoggerMessage(1711, LogLevel.Warning,
        "The value of {Key} in map {Map} of group {Group} lacks {Parameters}, for which readers get zero or null. Set "
        + "it again, or give each new constructor parameter a default.")]
    public static partial void LacksParameters(
        ILogger logger, string key, string map, GroupName group, string parameters);

    /// <remarks>Use a <see href="../docs/values.md#choose-and-change-a-type">type that JSON can create and fill</see>.</remarks>
    [LoggerMessage(1712, LogLevel.Warning,
        "The value of {Key} in map {Map} of group {Group} was written, but cannot be read back as the same {Type}. "
        + "Change the type: {Reason}")]
    public static partial void NotReadBack(
        ILogger logger, string key, string map, GroupName group, string type, string reason, Exception? exception);

    [LoggerMessage(1713, LogLevel.Information,
        "This node drops its copy of the values of group {Group}, {Count} in all, and knows no node that stays. Unless "
        + "a data folder has them, they end here.")]
    public static partial void EndedWithCluster(ILogger logger, GroupName group, int count);
}
