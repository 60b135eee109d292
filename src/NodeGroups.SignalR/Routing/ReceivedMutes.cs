namespace NodeGroups.SignalR;

/// <summary>The keys for which other servers want no messages from this one. Thread-safe.</summary>
/// <remarks>A mute runs from the stamp of this server's own message, by its own clock. So it ends before the other
/// server forgets it, however late it arrives. Forgetting one costs only traffic.</remarks>
internal sealed class ReceivedMutes(TimeProvider time)
{
    public const long Milliseconds = 2000;

    private readonly LeaseTable<Mute> _mutes = new(time, static mute => mute.Stamp + Milliseconds);

    /// <summary>Gets the stamp for a message.</summary>
    public long Now => _mutes.Now;

    public void Add(Member server, Mute mute)
    {
        if (mute.Stamp <= Now && mute.Key.Name.Length <= GrantedMutes.NameLimit)
        {
            _mutes.TrySet(mute.Key, server.Id, mute);
        }
    }

    public void Remove(Member server, RouteKey key) => _mutes.Remove(key, server.Id);

    /// <summary>Returns the servers that want a message: those that have not muted all of its keys.</summary>
    public IReadOnlyList<Member> Choose(IReadOnlyList<Member> servers, RouteKey[] keys, long now)
    {
        HashSet<NodeId>? muted = null;
        foreach (RouteKey key in keys)
        {
            if (_mutes.Find(key) is not { Length: > 0 } mutes)
            {
                return servers;
            }

            HashSet<NodeId> ofKey = new(mutes.Length);
            foreach ((NodeId server, Mute mute) in mutes)
            {
                if (now < mute.Stamp + Milliseconds && muted?.Contains(server) != false)
                {
                    ofKey.Add(server);
                }
            }

            muted = ofKey;
        }

        return muted is null ? [] : Without(servers, muted);
    }

    private static Member[] Without(IReadOnlyList<Member> servers, HashSet<NodeId> muted) =>
        [.. servers.Where(server => !muted.Contains(server.Id))];
}
