using System.Runtime.CompilerServices;
using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>Validates the group names, addresses and formats that applications pass to group operations.</summary>
internal static class GroupArguments
{
    public static void ThrowIfNone(GroupName group)
    {
        if (group.IsNone)
        {
            throw new ArgumentException("A group name is required.", nameof(group));
        }
    }

    public static void ThrowIfNotDefinable(GroupName group)
    {
        ThrowIfNone(group);
        if (group.IsReserved || group == GroupName.Draining || MemberFlags.IsFlag(group))
        {
            throw new ArgumentException($"The group '{group}' is built in and cannot be changed.", nameof(group));
        }
    }

    public static void ThrowIfNowhere(
        NodeAddress address, [CallerArgumentExpression(nameof(address))] string? parameterName = null)
    {
        if (address.IsNone || address.Port == 0)
        {
            throw new ArgumentException("The address must have a host and a port greater than 0.", parameterName);
        }
    }

    /// <summary>Refuses raw bytes: schedules are stored, and sent to new members, as JSON.</summary>
    public static void ThrowIfBytes<T>(ValueFormat<T> format, string parameterName)
    {
        if (format is BytesFormat)
        {
            throw new ArgumentException(
                "A schedule cannot use raw bytes, because schedules are stored as JSON.", parameterName);
        }
    }
}
