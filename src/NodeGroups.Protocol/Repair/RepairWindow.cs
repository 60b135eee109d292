using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Limits the rumors that this node has requested and not yet received, in all groups together.</summary>
/// <remarks>
/// A time-out cannot tell a lost answer from one that stands in a queue. Behind a shared link, each repeated request then
/// adds a copy on a further connection, until probes fail and members are declared dead. So a holder gets one batch of
/// requests at a time, as large as its last one shows to arrive soon. And while two holders owe answers, a third gets
/// requests only if the way to it has just been free. So does even the first in another zone, for a few seconds.
/// <para>A <em>query</em> settles both. It passes the same queues, so its reply shows that no answer is still under way,
/// and how long the way is. It requests a chunk of a payload that does not exist, to which every release replies.</para>
/// </remarks>
/// <param name="isEnabled">False for simulated nodes without runs, which have no links to fill.</param>
/// <param name="delays">The node's delays.</param>
/// <param name="membership">The node's membership.</param>
/// <param name="send">Sends a query with a number.</param>
internal sealed class RepairWindow(bool isEnabled, GossipDelays delays, IMembership membership, Action<Peer, GroupName, ulong> send)
{
    /// <summary>One of them may be frozen, or its answer lost.</summary>
    private const int UntestedHolders = 2;
    private const int Growth = 8;
    private const int LargestBatch = 4096;

    /// <summary>Far above the number of any payload.</summary>
    private const ulong FirstQuery = 1UL << 62;

    /// <summary>The time that a batch may spend in queues: a fraction of what a probe has for its answer.</summary>
    private static readonly TimeSpan s_queueTime = TimeSpan.FromMilliseconds(250);

    /// <summary>How long a way counts as free. That outlasts the longest wait of a refused request, half a second, and a late
    /// timer. Otherwise each try would find the last test expired, and only start another.</summary>
    private static readonly TimeSpan s_freeTime = TimeSpan.FromMilliseconds(600);

    /// <summary>After this time without a request or an answer, nothing is known any more of a holder that owes none.</summary>
    private static readonly TimeSpan s_memory = TimeSpan.FromSeconds(15);

    private readonly Dictionary<NodeId, Holder> _holders = [];
    private int _owing;
    private ulong _lastQuery = FirstQuery;
    private MonotonicTime _requestedAt;
    private MonotonicTime _nextReview;

    /// <summary>Gets the longest wait for a free way to another zone, and between queries. Other traffic may keep a link busy
    /// for ever.</summary>
    private static TimeSpan LongestPause => s_memory / 4;

    /// <summary>Gets the time of an answer that has not stood in a queue.</summary>
    private TimeSpan FreeAnswer => delays.Answer + delays.InProcess;

    private TimeSpan RoundTrip => TimeSpan.Max(delays.Pull, delays.Mean + delays.Bound) + delays.InProcess;

    /// <summary>Returns whether a number is that of a query, and not of a payload.</summary>
    public static bool IsQuery(ulong number) => number > FirstQuery;

    /// <summary>Counts the request for a rumor, unless it has to wait.</summary>
    /// <param name="to">The holder.</param>
    /// <param name="group">The group.</param>
    /// <param name="smallestBatch">How many of the group's rumors any link carries soon.</param>
    /// <param name="isInOtherZone">Whether the holder is in another zone.</param>
    /// <param name="now">The time.</param>
    public bool TryRequest(in Peer to, GroupName group, int smallestBatch, bool isInOtherZone, MonotonicTime now)
    {
        if (!isEnabled)
        {
            return true;
        }

        Holder holder = Find(to, group, now);

        // Across a full link, what is missing mostly stands in its queue. Turns alone would still add a copy of each.
        bool needsTest = _owing >= UntestedHolders || (isInOtherZone && now - holder.ActiveAt < LongestPause);
        if (holder.Requested == 0 && needsTest && !TestWay(holder, now))
        {
            return false;
        }

        if (holder.Requested >= Math.Max(holder.Limit, smallestBatch))
        {
            return false;
        }

        if (holder.Requested++ == 0)
        {
            _owing++;
        }

        // The reply to an earlier query says nothing about this request.
        holder.Query = null;
        _requestedAt = holder.RequestedAt = holder.ActiveAt = now;
        return true;
    }

    /// <summary>Returns whether the way to a peer has just been free, and otherwise starts to find that out.</summary>
    public bool TestWay(in Peer peer, GroupName group, MonotonicTime now) =>
        !isEnabled || TestWay(Find(peer, group, now), now);

    /// <summary>Returns whether a holder that has refused a request may soon have room: its answer or reply is not
    /// overdue.</summary>
    public bool IsAtWork(NodeId id, MonotonicTime now) => _holders.TryGetValue(id, out Holder? holder)
        && now - (holder.Requested > 0 ? holder.ActiveAt : holder.Query?.SentAt) < FreeAnswer;

    /// <summary>Returns when to try again after a refusal. A long wait shows a slow link.</summary>
    /// <param name="missingSince">When the rumor was first mentioned. A time without requests before that is no wait.</param>
    /// <param name="now">The time.</param>
    public MonotonicTime FindRetry(MonotonicTime missingSince, MonotonicTime now) =>
        now + TimeSpan.Min(TimeSpan.Max((now - MonotonicTime.Max(_requestedAt, missingSince)) / 2, RoundTrip), s_queueTime);

    /// <summary>Records rumors that a holder has sent on request.</summary>
    public void OnAnswer(NodeId from, int rumors, MonotonicTime now)
    {
        if (!_holders.TryGetValue(from, out Holder? holder) || holder.Requested == 0)
        {
            return;
        }

        holder.ActiveAt = now;
        holder.Answered += rumors;
        if (holder.Answered >= holder.Requested)
        {
            EndBatch(holder, now - holder.RequestedAt, now);
        }
    }

    /// <summary>Records a chunk of any group.</summary>
    public void OnChunk(NodeId from, MonotonicTime now) => _holders.GetValueOrDefault(from)?.ChunkAt = now;

    /// <summary>Returns when the last chunk of any group has arrived from a peer; null unless its way is being tested.</summary>
    public MonotonicTime? FindLastChunk(NodeId peer) => _holders.GetValueOrDefault(peer)?.ChunkAt;

    /// <summary>Records the reply to a query.</summary>
    public void OnReply(NodeId from, ulong number, MonotonicTime now)
    {
        if (_holders.GetValueOrDefault(from) is { Query: { } query } holder && number >= query.First)
        {
            EndBatch(holder, now - (number == query.Last ? holder.QueriedAt!.Value : query.SentAt), now);
        }
    }

    /// <summary>Forgets the answers that holders owe in a group that they no longer share with this node. No query could settle those.</summary>
    /// <param name="group">The group.</param>
    /// <param name="view">Its members; null if this node has left it.</param>
    public void OnViewChanged(GroupName group, GroupView? view)
    {
        foreach ((NodeId id, Holder holder) in _holders)
        {
            if (holder.Requested > 0 && holder.Group == group && view?.Contains(id) != true)
            {
                Forget(holder);
            }
        }
    }

    /// <summary>Queries the holders whose answers are overdue, and forgets those that are idle.</summary>
    public void Review(MonotonicTime now)
    {
        if (_holders.Count == 0 || now < _nextReview)
        {
            return;
        }

        _nextReview = now + (delays.Answer / 4);
        foreach (Holder holder in _holders.Values)
        {
            MonotonicTime heardAt = MonotonicTime.Max(holder.ActiveAt, holder.ChunkAt ?? holder.ActiveAt);

            // An answer can take much longer on a link that dozens of them share, and each further request lengthens that.
            TimeSpan memory = holder.Requested > 0 ? QueuedStreams.Patience * s_memory : s_memory;
            if (now - heardAt >= memory)
            {
                Forget(holder);
            }
            else if (holder.Requested > 0 && now - holder.ActiveAt >= FreeAnswer)
            {
                Query(holder, now);
            }
        }
    }

    private Holder Find(in Peer peer, GroupName group, MonotonicTime now)
    {
        Review(now);
        if (!_holders.TryGetValue(peer.Id, out Holder? holder))
        {
            _holders.Add(peer.Id, holder = new Holder(peer) { ActiveAt = now });
        }

        holder.Group = group;
        return holder;
    }

    private void Forget(Holder holder)
    {
        _holders.Remove(holder.Peer.Id);
        _owing -= Math.Sign(holder.Requested);
    }

    private bool TestWay(Holder holder, MonotonicTime now)
    {
        if (now >= holder.FreeUntil)
        {
            Query(holder, now);
        }

        return now < holder.FreeUntil;
    }

    /// <param name="holder">The holder.</param>
    /// <param name="delay">How long the last answer or the reply has taken.</param>
    /// <param name="now">The time.</param>
    private void EndBatch(Holder holder, TimeSpan delay, MonotonicTime now)
    {
        if (holder.Answered > 0)
        {
            TimeSpan time = TimeSpan.Max(holder.ActiveAt - holder.RequestedAt, TimeSpan.FromTicks(1));
            double room = (FreeAnswer + s_queueTime) / time;
            int fitting = (int)Math.Clamp(holder.Answered * Math.Min(room, Growth), 1, LargestBatch);
            holder.Limit = room < 1 ? fitting : Math.Max(holder.Limit, fitting);
        }

        // A batch may itself have filled the way for as long as it is meant to.
        TimeSpan ownQueue = holder.Answered > 0 ? 2 * s_queueTime : TimeSpan.Zero;
        bool isFree = delay <= FreeAnswer + membership.FindDistance(holder.Peer.Id) + ownQueue;
        holder.FreeUntil = isFree ? now + delay + s_freeTime : now;
        holder.Pause = isFree ? TimeSpan.Zero : TimeSpan.Min(4 * delay, LongestPause);
        _owing -= Math.Sign(holder.Requested);
        holder.Requested = 0;
        holder.Answered = 0;
        holder.Query = null;
    }

    /// <summary>Sends a query, and repeats it at doubled distances, since it may be lost. Queries must not fill a link
    /// themselves, so they follow each other more slowly than replies have come.</summary>
    private void Query(Holder holder, MonotonicTime now)
    {
        TimeSpan pause = TimeSpan.Max(RoundTrip, holder.Pause);
        TimeSpan doubled = TimeSpan.Min(holder.QueriedAt - holder.Query?.SentAt ?? TimeSpan.Zero, s_memory / 2);
        if (now - holder.QueriedAt < TimeSpan.Max(pause, doubled))
        {
            return;
        }

        ulong number = ++_lastQuery;
        holder.Query = (holder.Query ?? new OpenQuery(number, number, now)) with { Last = number };
        holder.QueriedAt = now;
        send(holder.Peer, holder.Group, number);
    }

    /// <summary>A query and its repetitions, by their numbers, and when the first was sent.</summary>
    private readonly record struct OpenQuery(ulong First, ulong Last, MonotonicTime SentAt);

    private sealed class Holder(Peer peer)
    {
        public Peer Peer => peer;

        /// <summary>Gets or sets a group that it shares with this node.</summary>
        public GroupName Group { get; set; }

        /// <summary>Gets or sets the most rumors of a batch, as far as its earlier ones have shown that.</summary>
        public int Limit { get; set; }

        /// <summary>Gets or sets the rumors of the present batch; 0 if it owes none.</summary>
        public int Requested { get; set; }

        public int Answered { get; set; }

        public MonotonicTime RequestedAt { get; set; }

        /// <summary>Gets or sets the time of the last request or answer.</summary>
        public MonotonicTime ActiveAt { get; set; }

        /// <summary>Gets or sets until when the way to it counts as free.</summary>
        public MonotonicTime FreeUntil { get; set; }

        public OpenQuery? Query { get; set; }

        public MonotonicTime? QueriedAt { get; set; }

        /// <summary>Gets or sets the shortest time between queries; zero unless its last answer or reply was late.</summary>
        public TimeSpan Pause { get; set; }

        /// <summary>Gets or sets when its last chunk of any group arrived.</summary>
        public MonotonicTime? ChunkAt { get; set; }
    }
}
