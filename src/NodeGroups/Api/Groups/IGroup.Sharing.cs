using System.Text.Json;
using NodeGroups.Values;

namespace NodeGroups;

/// <content>Values that all members have, and services and schedules that all run.</content>
public partial interface IGroup
{
    /// <summary>Gets the schedules of this group that run on this node.</summary>
    /// <remarks>Equal schedules of different nodes are listed separately, although they share their runs.</remarks>
    IReadOnlyList<Schedule> Schedules { get; }

    /// <summary>Opens a map of the group's shared values.</summary>
    /// <typeparam name="T">The values' type.</typeparam>
    /// <param name="map">The map.</param>
    /// <param name="cancellationToken">Cancels waiting.</param>
    /// <returns>The map, once this node has a full copy. The call waits for up to 5 seconds, or up to 5 minutes while
    /// the transfer makes progress. After that, it returns anyway, and <see cref="ISharedValues{T}.IsComplete"/> is
    /// false until the copy has arrived.</returns>
    /// <exception cref="InvalidOperationException">The group is neither <c>all</c> nor a live group that this node has
    /// joined.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    ValueTask<ISharedValues<T>> GetValuesAsync<T>(ValueMap<T> map, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException($"{GetType().Name} does not implement {nameof(GetValuesAsync)}.");

    /// <summary>Activates a service on every member, or changes its configuration.</summary>
    /// <param name="service">The service's name. Members offer it in <see cref="INode.Catalogue"/>.</param>
    /// <param name="configuration">A value for the service, at most 64 KiB of JSON.</param>
    /// <param name="cancellationToken">Cancels waiting. The members still activate the service.</param>
    /// <returns>For each member, whether anything has changed there, or an error. The error is
    /// <see cref="Protocol.CallResult.UnknownService"/> if the member does not offer the service.</returns>
    /// <remarks>
    /// <para>Members that join later activate the service, too, and so do members that offer it later.</para>
    /// <para>A service with a new configuration is removed and set up again. If two nodes change it at the same time,
    /// one configuration replaces the other on all members.</para>
    /// <para>A member has up to 92 seconds to reply.</para>
    /// <para>If a service's factory changes that same service, the call fails with
    /// <see cref="Protocol.CallResult.Refused"/>, but the member applies the change once the factory has
    /// returned.</para>
    /// </remarks>
    /// <exception cref="ArgumentException">The name is not valid, or the configuration is too large.</exception>
    /// <exception cref="UnknownGroupException">This node no longer knows the group.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    ValueTask<GroupReply<bool>> ActivateServiceAsync(
        string service, JsonElement configuration = default, CancellationToken cancellationToken = default);

    /// <summary>Removes a service from every member.</summary>
    /// <param name="service">The service's name.</param>
    /// <param name="cancellationToken">Cancels waiting. The members still remove the service.</param>
    /// <returns>For each member, whether the service was active there, or an error.</returns>
    /// <exception cref="ArgumentException">The name is not valid.</exception>
    /// <exception cref="UnknownGroupException">This node no longer knows the group.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    ValueTask<GroupReply<bool>> RemoveServiceAsync(string service, CancellationToken cancellationToken = default);

    /// <summary>Runs a method on every member at an interval.</summary>
    /// <typeparam name="TRequest">The argument's type.</typeparam>
    /// <typeparam name="TReply">The result's type.</typeparam>
    /// <param name="interval">The time between the starts of two runs, from 1 millisecond to 30 days.</param>
    /// <param name="method">The method. Each member runs its own handler and discards the result.</param>
    /// <param name="request">The argument for every run, at most 64 KiB of JSON.</param>
    /// <param name="options">The delay of the first run, the timeout of each run, and the key.</param>
    /// <param name="cancellationToken">Cancels waiting. The schedule may still be created.</param>
    /// <returns>The schedule. Any member can cancel it by its ID or key.</returns>
    /// <remarks>
    /// <para>The schedule belongs to the group: members that join later run it at the same times, and it continues if
    /// the node that created it leaves. It ends when the group loses its last member.</para>
    /// <para>If other nodes create an equal schedule, each member still runs the method once per interval; see
    /// <see href="../docs/services.md#create-a-schedule-at-startup">create a schedule at startup</see>.</para>
    /// <para>Runs do not overlap on a member. Runs that are due while another run is in progress are skipped and
    /// counted. A run that fails is logged and counted, and the schedule continues; see
    /// <see cref="NodeStatus.Schedules"/>.</para>
    /// <para>During a graceful shutdown, a member lets a run in progress finish, like any other handler.</para>
    /// </remarks>
    /// <exception cref="ArgumentException">The interval, an option or the argument's size is out of range, or the
    /// method takes raw bytes or has a reserved name.</exception>
    /// <exception cref="CallFailedException">No member accepted the schedule, or this node is a member and rejected the
    /// schedule.</exception>
    /// <exception cref="UnknownGroupException">This node no longer knows the group.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    ValueTask<Schedule> ScheduleAsync<TRequest, TReply>(
        TimeSpan interval,
        RpcMethod<TRequest, TReply> method,
        TRequest request,
        ScheduleOptions options,
        CancellationToken cancellationToken = default);

    /// <summary>Publishes a message to the group at an interval. One member publishes on behalf of the group.</summary>
    /// <typeparam name="T">The message's type.</typeparam>
    /// <param name="interval">The time between two messages, from 1 millisecond to 30 days.</param>
    /// <param name="topic">The topic.</param>
    /// <param name="value">The message, at most 64 KiB of JSON.</param>
    /// <param name="options">The delay of the first message, and the key.</param>
    /// <param name="cancellationToken">Cancels waiting. The schedule may still be created.</param>
    /// <returns>The schedule. Any member can cancel it by its ID or key.</returns>
    /// <remarks>
    /// <para>If other nodes create an equal schedule, the group still publishes one message per interval; see
    /// <see href="../docs/services.md#create-a-schedule-at-startup">create a schedule at startup</see>.</para>
    /// <para>One of the creators publishes the message while it is a member. Otherwise, and always for a schedule with
    /// a <see cref="ScheduleOptions.Key"/>, the member with the smallest ID does. While the members disagree about the
    /// publisher, a message can be published twice or not at all.</para>
    /// </remarks>
    /// <exception cref="ArgumentException">The interval, an option or the message's size is out of range, or the topic
    /// uses raw bytes.</exception>
    /// <exception cref="CallFailedException">No member accepted the schedule, or this node is a member and rejected the
    /// schedule.</exception>
    /// <exception cref="UnknownGroupException">This node no longer knows the group.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    ValueTask<Schedule> ScheduleGossipAsync<T>(
        TimeSpan interval,
        Topic<T> topic,
        T value,
        ScheduleOptions options,
        CancellationToken cancellationToken = default);

    /// <summary>Cancels a schedule on every member. A run in progress is cancelled, too.</summary>
    /// <remarks>If another node has created an equal schedule, the runs continue until that one is cancelled, too.
    /// </remarks>
    /// <param name="schedule">The schedule's ID.</param>
    /// <param name="cancellationToken">Cancels waiting. The members still cancel the schedule.</param>
    /// <returns>For each member, whether the schedule ran there, or an error.</returns>
    /// <exception cref="UnknownGroupException">This node no longer knows the group.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    ValueTask<GroupReply<bool>> CancelScheduleAsync(ScheduleId schedule, CancellationToken cancellationToken = default);
}
