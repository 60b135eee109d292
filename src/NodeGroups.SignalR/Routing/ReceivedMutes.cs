namespace NodeGroups.SignalR;

/// <summary>The keys for which other servers want no messages from this one. Thread-safe.</summary>
/// <remarks>A mute runs from the stamp of this server's own message, by its own clock. So it ends before the other
/// server forgets it, however late it arrives. Forgetting one costs only traffic.</remarks>
internal sealed class ReceivedMutes(TimeProvider time)
{
    public const long Milliseconds = 2000;

    /// <summary>The longest that an expired mute is remembered. It outlasts the queue of a failed server.</summary>
    private const long MemoryMilliseconds = 120_000;

    /// <summary>An expired mute is remembered only while its key is in use, which keeps the table small.</summary>
    private readonly LeaseTable<Entry> _mutes =
        new(time, static mute => Math.Min(mute.LastUse + Milliseconds, mute.Arrival + MemoryMilliseconds));

    /// <summary>Gets the stamp for a message.</summary>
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
                MuteState ofEarlierKeys = muted?.GetValueOrDefault(server) ?? MuteState.Holds;
                if (ofEarlierKeys != MuteState.None)
                {
                    ofKey[server] = now < mute.Stamp + Milliseconds ? ofEarlierKeys : MuteState.Expired;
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
