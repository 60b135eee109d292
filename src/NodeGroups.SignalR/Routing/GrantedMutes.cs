namespace NodeGroups.SignalR;

/// <summary>Mutes the senders of keys for which this server has no connection, and ends the mutes when it gets one.
/// Thread-safe.</summary>
/// <remarks>Servers send to all unless they are muted. If they announced their keys instead, every connect and join
/// would wait for all servers. This way it waits only for those that have used the key in the last seconds.</remarks>
internal sealed class GrantedMutes(
    ConnectionTable connections, HubChannel channel, ServerRequests requests, TimeProvider time)
{
    /// <summary>The longest name that is muted, which bounds the memory of the tables.</summary>
    public const int NameLimit = 256;

    /// <summary>A record outlasts its mute, in case the sender's clock is slower.</summary>
    private const long RecordMilliseconds = ReceivedMutes.Milliseconds * 11 / 10;

    /// <summary>How much longer a record is kept: until its sender has used the key again, or has swept its expired
    /// mute away. Without an unmute, it would take a new client's messages for expendable.</summary>
    private const long ExpiredMilliseconds = 3000;

    /// <summary>Makes the check for connections, the record and the note one step. So an unmute follows its mute in the
    /// channel, and no join misses a record.</summary>
    private readonly Lock _lock = new();
    private readonly LeaseTable<Grant> _grants = new(time, static grant => grant.End + ExpiredMilliseconds);
    private readonly RepeatFilter _repeats = new(ReceivedMutes.Milliseconds);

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

            // Messages that were on their way need no further mute. Most keys are used once, and need none at all.
            bool isNeeded = earlier is { Lifting: null }
                ? stamp - earlier.Stamp >= ReceivedMutes.Milliseconds
                : _repeats.IsRepeated(sender.Id, key, now);
            if (isNeeded && connections.Find(key).Length == 0
                && _grants.TrySet(key, sender.Id, new Grant(sender, stamp, now + RecordMilliseconds)))
            {
                channel.Post(sender, new Mute(key, stamp));
            }
        }
    }

    /// <summary>Waits until no server skips this one for a key. Call it after the key has got its connection.</summary>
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
            .AskAsync(grant.Sender, new Unmute(key), TimeLeft(grant), CancellationToken.None)
            .ConfigureAwait(false) is not { IsFound: true })
        {
            // A sender that is lost to this server may still run, and skip it.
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
