using NodeGroups.Delivery;

namespace NodeGroups.Caching;

/// <summary>Clears a HybridCache or FusionCache after a membership change that may have lost an invalidation which
/// gossip neither repairs nor reports. Thread-safe.</summary>
/// <remarks>
/// <para>When a member with the cache dies, its last invalidations may be lost, so the cache is cleared. If the member
/// was only partitioned, it may publish more. Gossip repairs those only if the member returns within the retention. So
/// the cache is cleared again if the member returns later, or a new node replaces it.</para>
/// <para>Separate clusters can also merge, as when an instance started during a partition. Gossip sees only a join. So
/// each cache announces the members that it meets (<see cref="Greetings"/>). A late announcement from a node that was
/// unknown at startup reveals the merge, and clears the cache.</para>
/// </remarks>
internal sealed class MissedInvalidationDetector(
    CacheContext context, string topic, InvalidationSender sender, InvalidationInbox inbox)
{
    /// <summary>Most dead members never return, so only the last ones are remembered.</summary>
    private const int DeathLimit = 1024;

    /// <summary>When a partition ends, the longest time between the others' return and this node's refutation of its
    /// death.</summary>
    private static readonly TimeSpan s_reunionTimeout = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private readonly GroupView _first = context.Node.All.View;
    private readonly TimeSpan _retention = context.Node.All.GetRetention();
    private readonly CachePeers _peers = new(context, topic);
    private readonly HashSet<NodeId> _greeters = [];
    private readonly HashSet<NodeId> _yetToGreet =
        [.. context.Node.All.View.Members.Select(static member => member.Id).Except([context.Node.Id])];

    /// <summary>The members from which an invalidation was skipped, and which have not greeted yet.</summary>
    private readonly HashSet<NodeId> _skipped = [];

    /// <summary>The cache's age at the death of each member.</summary>
    private readonly OrderedDictionary<NodeId, TimeSpan> _deaths = [];

    /// <summary>The dead members with the cache that no joining node has replaced yet.</summary>
    private readonly List<NodeId> _missing = [];
    private TimeSpan? _lastTimelyReturn;

    /// <summary>The cache's age at the first <see cref="RunAsync"/>, which starts again after an exception.</summary>
    private TimeSpan? _startedAt;

    public void OnMessage(NodeId origin) => _peers.OnMessage(origin);

    /// <summary>Returns whether to skip an invalidation that predates the cache. Gossip gives a new member those of the
    /// last minute.</summary>
    /// <remarks>The publisher's clock may be behind, so it is trusted only until its greeting, whose timestamp checks
    /// that clock.</remarks>
    public bool TrySkip(NodeId origin, Invalidation invalidation)
    {
        lock (_lock)
        {
            bool isOld = invalidation.Times?.Published < context.CreatedAt && _yetToGreet.Contains(origin);
            if (isOld)
            {
                _skipped.Add(origin);
            }

            return isOld;
        }
    }

    /// <returns>False if the greeting is damaged.</returns>
    public bool OnGreeting(NodeId origin, Invalidation greeting)
    {
        GreetedNode? greeted = Greetings.Read(greeting.Content.Span, context.Node.Id);
        if (greeted is null or GreetedNode.None)
        {
            return greeted is not null;
        }

        bool isUnknownOrigin;
        bool hasSkipped;
        lock (_lock)
        {
            isUnknownOrigin = _greeters.Add(origin) && !_first.Contains(origin);
            _yetToGreet.Remove(origin);
            hasSkipped = _skipped.Remove(origin);
        }

        if (hasSkipped && greeting.Times?.Published < context.CreatedAt)
        {
            inbox.Clear(ClearReasons.Start);
        }

        if (isUnknownOrigin && greeted == GreetedNode.Later && !IsAllRetainedSince(TimeSpan.Zero))
        {
            inbox.Clear(ClearReasons.Merge);
        }

        return true;
    }

    /// <summary>Clears the cache after this node was declared dead, because it may have paused for any time. A short
    /// partition is exempt: the deaths of the other side have already caused any needed clearing.</summary>
    public async Task OnDeclaredDeadAsync(CancellationToken stopping)
    {
        TimeSpan now = context.Age;
        bool mayBeShortPartition;
        lock (_lock)
        {
            mayBeShortPartition = _deaths.Values.Any(death => now - death < _retention);
        }

        await Task.Delay(mayBeShortPartition ? s_reunionTimeout : TimeSpan.Zero, context.Clock, stopping)
            .ConfigureAwait(false);
        lock (_lock)
        {
            if (now - _lastTimelyReturn < s_reunionTimeout)
            {
                return;
            }
        }

        inbox.Clear(ClearReasons.Loss);
    }

    public async Task RunAsync(CancellationToken stopping)
    {
        TimeSpan started = _startedAt ??= context.Age;
        if (started > _retention && _first.Members.Count > 1)
        {
            inbox.Clear(ClearReasons.Start);
        }

        GroupView previous = _first;
        Meet([.. _first.Members.Where(member => member.Id != context.Node.Id)], GreetedNode.AtStart, stopping);
        await foreach (GroupViewChange change in context.Node.All.WatchAsync(stopping).ConfigureAwait(false))
        {
            Member[] joined = [.. change.Joined.Where(member => !previous.Contains(member.Id))];
            previous = change.Current;
            if (Record(change.Failed, joined))
            {
                inbox.Clear(ClearReasons.Loss);
            }

            Meet(joined, IsAllRetainedSince(started) ? GreetedNode.AtStart : GreetedNode.Later, stopping);
            foreach (Member member in change.Left)
            {
                Forget(member.Id);
            }
        }
    }

    /// <summary>Returns whether gossip still retains all invalidations since a cache age, with time to fetch them.
    /// Until then, meeting a member late does not count as a merge.</summary>
    private bool IsAllRetainedSince(TimeSpan age) => context.Age - age < _retention / 2;

    private void Meet(Member[] members, GreetedNode greeted, CancellationToken stopping)
    {
        if (members.Length > 0)
        {
            sender.Send(Greetings.Create(members, greeted) with { Times = (0, context.Now) });
        }

        foreach (Member member in members)
        {
            _ = _peers.QueryAsync(member, stopping);
        }
    }

    /// <returns>Whether an invalidation may be lost.</returns>
    private bool Record(IReadOnlyList<Member> failed, Member[] joined)
    {
        lock (_lock)
        {
            bool mayHaveLost = false;
            foreach (Member member in failed)
            {
                mayHaveLost |= RecordDeath(member.Id);
            }

            foreach (Member member in joined)
            {
                mayHaveLost |= _deaths.Remove(member.Id, out TimeSpan death)
                    ? RecordReturn(member.Id, death)
                    : _missing.Count > 0 && _missing.Remove(_missing[0]);
            }

            return mayHaveLost;
        }
    }

    private bool RecordDeath(NodeId member)
    {
        _deaths[member] = context.Age;
        if (_deaths.Count > DeathLimit)
        {
            Forget(_deaths.GetAt(0).Key);
        }

        bool mayHaveCache = _peers.MayHaveCache(member);
        if (mayHaveCache)
        {
            _missing.Add(member);
        }

        return mayHaveCache;
    }

    private bool RecordReturn(NodeId member, TimeSpan death)
    {
        _missing.Remove(member);
        if (context.Age - death >= _retention)
        {
            return _peers.MayHaveCache(member);
        }

        _lastTimelyReturn = context.Age;
        return false;
    }

    private void Forget(NodeId member)
    {
        lock (_lock)
        {
            _deaths.Remove(member);
            _greeters.Remove(member);
            _peers.Forget(member);
        }
    }
}
