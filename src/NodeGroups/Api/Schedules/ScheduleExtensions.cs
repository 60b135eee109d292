using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>Creates schedules with the default options, and cancels them by key.</summary>
public static class ScheduleExtensions
{
    /// <summary>Runs a method on every member at an interval. See <see cref="IGroup.ScheduleAsync"/>.</summary>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <typeparam name="TReply">The result's type.</typeparam>
    /// <param name="group">The group.</param>
    /// <param name="interval">The time between the starts of two runs, from 1 millisecond to 30 days.</param>
    /// <param name="method">The method.</param>
    /// <param name="request">The argument for every run.</param>
    /// <param name="cancellationToken">Cancels waiting. The schedule may still be created.</param>
    /// <returns>The schedule.</returns>
    /// <exception cref="CallFailedException">No member accepted the schedule.</exception>
    /// <exception cref="UnknownGroupException">This node no longer knows the group.</exception>
    public static ValueTask<Schedule> ScheduleAsync<TRequest, TReply>(
        this IGroup group,
        TimeSpan interval,
        RpcMethod<TRequest, TReply> method,
        TRequest request,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(group);
        return group.ScheduleAsync(interval, method, request, ScheduleOptions.Default, cancellationToken);
    }

    /// <summary>Publishes a message to the group at an interval. See
    /// <see cref="IGroup.ScheduleGossipAsync"/>.</summary>
    /// <typeparam name="T">The message's type.</typeparam>
    /// <param name="group">The group.</param>
    /// <param name="interval">The time between two messages, from 1 millisecond to 30 days.</param>
    /// <param name="topic">The topic.</param>
    /// <param name="value">The message.</param>
    /// <param name="cancellationToken">Cancels waiting. The schedule may still be created.</param>
    /// <returns>The schedule.</returns>
    /// <exception cref="CallFailedException">No member accepted the schedule.</exception>
    /// <exception cref="UnknownGroupException">This node no longer knows the group.</exception>
    public static ValueTask<Schedule> ScheduleGossipAsync<T>(
        this IGroup group, TimeSpan interval, Topic<T> topic, T value, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(group);
        return group.ScheduleGossipAsync(interval, topic, value, ScheduleOptions.Default, cancellationToken);
    }

    /// <summary>Runs a method at an interval, on this node only.</summary>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <typeparam name="TReply">The result's type.</typeparam>
    /// <param name="node">The node.</param>
    /// <param name="interval">The time between the starts of two runs, from 1 millisecond to 30 days.</param>
    /// <param name="method">The method.</param>
    /// <param name="request">The argument for every run.</param>
    /// <param name="cancellationToken">Cancels waiting. The schedule may still be created.</param>
    /// <returns>The schedule. Cancel it with <c>node.Local.CancelScheduleAsync(schedule.Id)</c>.</returns>
    /// <exception cref="CallFailedException">The node has reached <see cref="NodeOptions.ScheduleLimit"/>.</exception>
    public static ValueTask<Schedule> ScheduleAsync<TRequest, TReply>(
        this INode node,
        TimeSpan interval,
        RpcMethod<TRequest, TReply> method,
        TRequest request,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(node);
        return node.Local.ScheduleAsync(interval, method, request, ScheduleOptions.Default, cancellationToken);
    }

    /// <summary>Cancels the schedule that has the specified key, if any, on every member. A run in progress is
    /// cancelled, too.</summary>
    /// <param name="group">The group.</param>
    /// <param name="key">The <see cref="ScheduleOptions.Key"/> with which the schedule was created.</param>
    /// <param name="cancellationToken">Cancels waiting. The members still cancel the schedule.</param>
    /// <returns>For each member, whether the schedule ran there, or an error.</returns>
    /// <exception cref="ArgumentException">The key is not a valid name; see the
    /// <see href="../docs/reference/limits.md#names">rules for names</see>.</exception>
    /// <exception cref="UnknownGroupException">This node no longer knows the group.</exception>
    public static ValueTask<GroupReply<bool>> CancelScheduleAsync(this IGroup group, string key, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(group);
        NameRules.ThrowIfInvalid(key);
        return group.CancelScheduleAsync(ScheduleId.OfKey(key), cancellationToken);
    }
}
