namespace NodeGroups.Protocol.Membership;

/// <summary>The queue of member updates to gossip. It holds the latest update of each member. The updates that were
/// sent least often come first, and among those the newest.</summary>
internal sealed class UpdateQueue
{
    /// <summary>The maximum number of records in a message.</summary>
    public const int RecordsPerMessage = 64;

    private static readonly Comparer<Item> s_bySendOrder = Comparer<Item>.Create(static (left, right) =>
        left.Sent != right.Sent ? left.Sent.CompareTo(right.Sent) : right.Order.CompareTo(left.Order));

    private readonly SortedSet<Item> _items = new(s_bySendOrder);
    private readonly Dictionary<NodeId, Item> _byId = [];
    private long _order;

    public int Count => _items.Count;

    /// <summary>Returns whether a change has been sent fewer than a number of times.</summary>
    public bool HasSentFewerThan(int sends) => _items.Min?.Sent < sends;

    /// <summary>Adds a change, which replaces an older one of the same member.</summary>
    public void Add(Member member)
    {
        if (_byId.Remove(member.Id, out Item? older))
        {
            _items.Remove(older);
        }

        Item item = new(member, ++_order);
        _byId.Add(member.Id, item);
        _items.Add(item);
    }

    /// <summary>Takes the records for a message, limited by number and bytes, and counts them as sent.</summary>
    /// <remarks>Records sent often enough leave the queue. The first record is taken whatever its size.</remarks>
    /// <param name="receivers">The number of receivers.</param>
    /// <param name="sendLimit">How often to send each change in total.</param>
    /// <param name="alsoCarried">A record that the message carries anyway, or null. Its size counts toward the
    /// limit.</param>
    /// <param name="fewerThan">Takes only changes that have been sent fewer times.</param>
    public Member[] Take(int receivers, int sendLimit, Member? alsoCarried = null, int fewerThan = int.MaxValue)
    {
        Item[] taken = [.. TakeThatFit(alsoCarried).TakeWhile(item => item.Sent < fewerThan)];
        foreach (Item item in taken)
        {
            _items.Remove(item);
            item.Sent += receivers;
            _items.Add(item);
        }

        while (_items.Max is { } last && last.Sent >= sendLimit)
        {
            _items.Remove(last);
            _byId.Remove(last.Member.Id);
        }

        return Array.ConvertAll(taken, static item => item.Member);
    }

    /// <summary>Removes and returns all changes, in their order.</summary>
    public Member[] TakeAll()
    {
        Member[] all = [.. _items.Select(static item => item.Member)];
        Clear();
        return all;
    }

    /// <summary>Removes the change of a member, unless it is newer than a record that all members have.</summary>
    public void RemoveUpTo(Member known)
    {
        if (_byId.TryGetValue(known.Id, out Item? item) && !MemberPrecedence.Supersedes(item.Member, known))
        {
            _items.Remove(item);
            _byId.Remove(known.Id);
        }
    }

    /// <summary>Removes all changes, when there is no other member.</summary>
    public void Clear()
    {
        _items.Clear();
        _byId.Clear();
    }

    private IEnumerable<Item> TakeThatFit(Member? alsoCarried)
    {
        int bytes = alsoCarried is null ? 0 : RecordSize.Of(alsoCarried);
        return _items.Take(RecordsPerMessage).TakeWhile((item, index) =>
        {
            bytes += RecordSize.Of(item.Member);
            return bytes <= RecordSize.BytesPerMessage || (index == 0 && alsoCarried is null);
        });
    }

    /// <summary>A queued update. Its sort key may change only while it is outside the sorted set.</summary>
    private sealed class Item(Member member, long order)
    {
        public Member Member { get; } = member;

        public long Order { get; } = order;

        public int Sent { get; set; }
    }
}
