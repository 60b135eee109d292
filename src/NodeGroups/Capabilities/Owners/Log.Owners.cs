using Microsoft.Extensions.Logging;

namespace NodeGroups.Runtime;

/// <summary>Log lines about the owners of keys: 1750 to 1769.</summary>
internal static partial class OwnerLog
{
    [LoggerMessage(1750, LogLevel.Information, "This node owns {Owned} of {Keys} keys in group {Group}.")]
    public static partial void Owns(ILogger logger, int owned, int keys, GroupName group);

    [LoggerMessage(1751, LogLevel.Information,
        "The work in group {Group} waits for members: this node sees {Present} and needs {Minimum}.")]
    public static partial void WaitsForMembers(ILogger logger, GroupName group, int present, int minimum);

    /// <remarks>The <see href="../docs/owners.md#require-a-majority">work</see> starts again when enough are
    /// back.</remarks>
    [LoggerMessage(1752, LogLevel.Warning,
        "This node stops its work in group {Group}, because it sees {Present} of the {Minimum} members that it "
        + "needs. Check the network and the other members.")]
    public static partial void TooFewMembers(ILogger logger, GroupName group, int present, int minimum);

    [LoggerMessage(1753, LogLevel.Error,
        "The work on {Key} in group {Group} threw, and starts again in {Seconds} s. Correct the cause in the "
        + "exception.")]
    public static partial void Failed(ILogger logger, string key, GroupName group, double seconds, Exception exception);

    [LoggerMessage(1754, LogLevel.Error,
        "The work on {Key} in group {Group} threw while it stopped. Check that it has left nothing half done.")]
    public static partial void FailedToStop(ILogger logger, string key, GroupName group, Exception exception);

    [LoggerMessage(1755, LogLevel.Warning,
        "The work on {Key} in group {Group} still runs {Seconds} seconds after it was cancelled, so another member "
        + "may work on it, too. Make it end when its token is cancelled, or raise OwnerOptions.HandOverTimeout.")]
    public static partial void NotStopping(ILogger logger, string key, GroupName group, double seconds);

    [LoggerMessage(1756, LogLevel.Warning,
        "The work on {Key} in group {Group} starts although {Member} has not confirmed that it does not work on it. "
        + "Check that member's log and the connection to it. If the work needs longer to end, raise "
        + "OwnerOptions.HandOverTimeout.")]
    public static partial void Unconfirmed(ILogger logger, string key, GroupName group, Member member);

    [LoggerMessage(1757, LogLevel.Warning,
        "{Member} is in group {Group} but does not run its work, so no member works on the keys that it owns. Run the "
        + "work there, or give it a group of its own.")]
    public static partial void IdleMember(ILogger logger, Member member, GroupName group);

    [LoggerMessage(1758, LogLevel.Warning,
        "Left out {Count} log lines about the work in group {Group}. Look at the lines before this one.")]
    public static partial void Suppressed(ILogger logger, long count, GroupName group);

    /// <remarks>Those are event 1753. See <see href="../docs/owners.md#when-something-fails">when an instance cannot
    /// work</see>.</remarks>
    [LoggerMessage(1759, LogLevel.Warning,
        "All work of this node in group {Group} keeps failing, so it leaves the work to the other members, and tries "
        + "again later. Correct the cause in the exceptions before this line.")]
    public static partial void Resigned(ILogger logger, GroupName group);

    [LoggerMessage(1760, LogLevel.Warning,
        "The container also has a {Service}, but the hosted service '{Name}' never runs that object: it creates its own, on one "
        + "instance. So work that you give to the container's is not done. Put the work into a database, or call the owner.")]
    public static partial void AlsoInContainer(ILogger logger, string service, GroupName name);
}
