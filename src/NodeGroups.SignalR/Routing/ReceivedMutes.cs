namespace NodeGroups.SignalR;

/// <summary>
/// Remembers the groups, users and connections for which other SignalR servers have no client, and so want no messages.
/// Each such request, a <em>mute</em>, lasts 2 seconds. Thread-safe.
/// </summary>
/// <remarks>
/// A mute must expire here before the other server forgets it, or a new client there would miss messages. So its 2
/// seconds count from when this server sent the message that caused it, however late the mute arrives. Forgetting a
/// mute here costs only traffic.
/// </remarks>
internal sealed class ReceivedMutes(TimeProvider time)
{
    public const long DurationMilliseconds = 2000;

    /// <summary>The longest that an expired mute is remembered. It outlasts the queue of a failed server.</summary>
    private const long RetentionMilliseconds = 120_000;

    /// <summary>An expired mute is remembered only while its key is in use, which keeps the table small.</summary>
    private readonly LeaseTable<Entry> _mutes =
        new(time, static mute => Math.Min(mute.LastUse + DurationMilliseconds, mute.Arrival + RetentionMilliseconds));

    /// <summary>Gets the timestamp for an outgoing message.</summary>
    public long Now => _mutes.Now;

    public void Add(Member server, Mute mute)
    {
        if (mute.Stamp <= Now && mute.Key.Name.Length <= GrantedMutes.NameLimit)
        {
            _mutes.TrySet(mute.Key, server.Id, new Entry(mute.Stamp, Now));
        }
    }

    public void Remove(Member server, RouteKey key) => _mutes.Remove(key, server.Id);

    /// <summary>Records a message, and returns the servers that have muted all of its keys; null for none.</summary>
    public Dictionary<NodeId, MuteState>? Use(RouteKey[] keys, long now)
    {
        Dictionary<NodeId, MuteState>? muted = null;
        foreach (RouteKey key in keys)
        {
            if (_mutes.Find(key) is not { Length: > 0 } mutes)
            {
                return null;
            }

            Dictionary<NodeId, MuteState> ofKey = new(mutes.Length);
            foreach ((NodeId server, Entry mute) in mutes)
            {
                mute.LastUse = now;
                MuteState ofEarlierKeys = muted?.GetValueOrDefault(server) ?? MuteState.Active;
                if (ofEarlierKeys != MuteState.None)
                {
                    ofKey[server] = now < mute.Stamp + DurationMilliseconds ? ofEarlierKeys : MuteState.Expired;
                }
            }

            muted = ofKey;
        }

        return muted;
    }

    private sealed record Entry(long Stamp, long Arrival)
    {
        public long LastUse { get; set; } = Arrival;
    }
}
