namespace NodeGroups.SignalR;

/// <summary>
/// Asks other SignalR servers to stop sending messages for a group, user or connection that has no client here. Such a
/// request is a <em>mute</em>. It is lifted when a matching client appears. Thread-safe.
/// </summary>
/// <remarks>
/// A message's key is the group, user or connection that it addresses. A server sends each message to all servers that
/// have not muted its key. If servers announced the keys of their clients instead, every connect and group join would
/// wait for all servers. With mutes, a connect or join waits only for the servers that have used the key in the last
/// few seconds.
/// </remarks>
internal sealed class GrantedMutes(
    ConnectionTable connections, HubChannel channel, ServerRequests requests, TimeProvider time)
{
    /// <summary>The longest name that is muted, which bounds the memory of the tables.</summary>
    public const int NameLimit = 256;

    /// <summary>
    /// How long this server assumes that a mute lasts: a tenth longer, in case the sender's clock is slower.
    /// </summary>
    private const long AssumedDurationMilliseconds = ReceivedMutes.DurationMilliseconds * 11 / 10;

    /// <summary>
    /// How long the record of an expired mute is kept: until the sender has used the key again or has removed the mute.
    /// Without an unmute, the sender would treat a new client's messages as expendable.
    /// </summary>
    private const long RetentionMilliseconds = 3000;

    /// <summary>
    /// Makes it atomic to check for connections, record a mute and send it. An unmute therefore follows its mute in the
    /// channel, and no join misses a record.
    /// </summary>
    private readonly Lock _lock = new();
    private readonly LeaseTable<Grant> _grants = new(time, static grant => grant.End + RetentionMilliseconds);
    private readonly RepeatFilter _repeats = new(ReceivedMutes.DurationMilliseconds);

    /// <summary>Handles a message for which this server has no connection.</summary>
    public void OnUnwanted(Member sender, RouteKey key, long stamp)
    {
        if (key.Kind == RouteKind.All || key.Name.Length > NameLimit)
        {
            return;
        }

        lock (_lock)
        {
            long now = _grants.Now;
            Grant? earlier = Find(key, sender.Id);

            // Messages that were already in flight need no further mute. Most keys are used only once, so a key is
            // muted only at its second message.
            bool isNeeded = earlier is { Lifting: null }
                ? stamp - earlier.Stamp >= ReceivedMutes.DurationMilliseconds
                : _repeats.IsRepeated(sender.Id, key, now);
            if (isNeeded && connections.Find(key).Length == 0
                && _grants.TrySet(key, sender.Id, new Grant(sender, stamp, now + AssumedDurationMilliseconds)))
            {
                channel.Post(sender, new Mute(key, stamp));
            }
        }
    }

    /// <summary>
    /// Lifts the mutes of a key, and waits until no server skips this server. Add the connection first.
    /// </summary>
    public Task LiftAsync(RouteKey key)
    {
        lock (_lock)
        {
            return _grants.Find(key) is { Length: > 0 } grants
                ? Task.WhenAll(grants.Select(one => one.Entry.Lifting ??= LiftAsync(key, one.Entry)))
                : Task.CompletedTask;
        }
    }

    private Grant? Find(RouteKey key, NodeId sender) =>
        Array.Find(_grants.Find(key), one => one.Server == sender).Entry;

    private async Task LiftAsync(RouteKey key, Grant grant)
    {
        if (TimeLeft(grant) == TimeSpan.Zero)
        {
            channel.Post(grant.Sender, new Request(0, new Unmute(key)));
        }
        else if (await requests
            .RequestAsync(grant.Sender, new Unmute(key), TimeLeft(grant), CancellationToken.None)
            .ConfigureAwait(false) is not { IsFound: true })
        {
            // The sender did not acknowledge, but may still be running. Wait until its mute has expired.
            await Task.Delay(TimeLeft(grant), time).ConfigureAwait(false);
        }
    }

    private TimeSpan TimeLeft(Grant grant) => TimeSpan.FromMilliseconds(Math.Max(0, grant.End - _grants.Now));

    private sealed record Grant(Member Sender, long Stamp, long End)
    {
        /// <summary>Gets or sets the task for which all joins of the key wait; null while the mute holds.</summary>
        public Task? Lifting { get; set; }
    }
}
