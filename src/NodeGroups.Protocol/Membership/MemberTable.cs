using System.Runtime.InteropServices;
using NodeGroups.Gossip;

namespace NodeGroups.Protocol.Membership;

/// <summary>The records of all members that this node knows, including tombstones for dead and departed members. Its
/// size is bounded, and its order is deterministic.</summary>
internal sealed class MemberTable(int limit)
{
    /// <summary>The maximum number of present members at one address. Only one process can listen there, so the other
    /// records are outdated or forged.</summary>
    public const int MembersPerAddress = 16;

    private static readonly TimeSpan s_departureRetention = TimeSpan.FromMinutes(1);

    private static readonly Comparer<Member> ById =
        Comparer<Member>.Create(static (left, right) => left.Id.CompareTo(right.Id));

    private readonly Dictionary<NodeId, MemberEntry> _entries = [];
    private readonly ValuesByKey<NodeAddress, NodeId> _byAddress = new();
    private readonly List<Member> _sorted = [];
    private readonly LinkedList<MemberEntry> _tombstones = new();
    private readonly LinkedList<MemberEntry> _unmet = new();
    private Member[]? _present;
    private NodeId[]? _neighbours;

    /// <summary>The number of records, tombstones included.</summary>
    public int Count => _entries.Count;

    /// <summary>The number of present members, this node included.</summary>
    public int PresentCount => _sorted.Count;

    /// <summary>Whether there are so many present members that this node talks only to its neighbours.</summary>
    public bool IsLarge => GroupSize.TalksToNeighbours(PresentCount);

    /// <summary>A hash of the id, incarnation and status of all present members.</summary>
    public ulong Hash { get; private set; }

    /// <summary>The number of changes so far.</summary>
    public long Changes { get; private set; }

    /// <summary>The alive and suspect members in the order of their ids, this node included. Immutable.</summary>
    public Member[] Present => _present ??= [.. _sorted];

    /// <summary>Returns whether a node has the smallest id of the present members.</summary>
    public bool IsFirst(NodeId id) => _sorted is [var first, ..] && first.Id == id;

    public Member? Find(NodeId id) => _entries.GetValueOrDefault(id)?.Member;

    /// <summary>Gets the members that this node probes: its <see cref="Neighbours"/>, or all others in a small
    /// cluster. Immutable.</summary>
    public NodeId[] NeighboursOf(NodeId self) => _neighbours ??= IsLarge
        ? Neighbours.Find(self, _sorted)
        : Array.ConvertAll(Array.FindAll(Present, member => member.Id != self), static member => member.Id);

    /// <summary>Finds the present member with an address; the latest if there are several.</summary>
    public Member? FindPresent(NodeAddress address) =>
        _byAddress[address] is [.., var latest] ? Find(latest) : null;

    /// <summary>Gets the present members with an address, except one, in the order of their arrival.</summary>
    public List<Member> Others(NodeAddress address, NodeId except)
    {
        List<Member> others = [];
        foreach (NodeId id in _byAddress[address])
        {
            if (id != except)
            {
                others.Add(Find(id)!);
            }
        }

        return others;
    }

    /// <summary>Gets the members of a large cluster that have left within a minute; none in a small one.</summary>
    /// <remarks>
    /// Without these records, a node that first learns of a successor at the same address would report the member as
    /// failed. That cannot happen in a small cluster, where a leaving member notifies all others directly.
    /// </remarks>
    public IEnumerable<MemberEntry> FindRecentlyLeft(MonotonicTime now)
    {
        LinkedListNode<MemberEntry>? position = IsLarge ? _tombstones.Last : null;
        for (; position is not null && now - position.Value.Since < s_departureRetention; position = position.Previous)
        {
            if (position.Value.Member.Status == MemberStatus.Left)
            {
                yield return position.Value;
            }
        }
    }

    /// <summary>Sets a record.</summary>
    /// <remarks>In a full table, a new member evicts the oldest tombstone. If there is no tombstone, a member that sent
    /// its own record evicts a member that is known only from reports.</remarks>
    /// <param name="member">The record.</param>
    /// <param name="now">The present time.</param>
    /// <param name="isMet">Whether the member itself sent the record.</param>
    /// <returns>False if the table has no space for the record.</returns>
    public bool Set(Member member, MonotonicTime now, bool isMet = false)
    {
        if (_entries.TryGetValue(member.Id, out MemberEntry? entry))
        {
            // Tags are no part of the records that members exchange.
            member = member.With(entry.Member.Tags);
            Replace(entry.Member, member);
            entry.Member = member;
            entry.Since = now;
        }
        else if (!TryEvictAtAddress(member, isMet)
            || (_entries.Count >= limit && !(member.IsPresent && TryEvict(isMet))))
        {
            return false;
        }
        else
        {
            entry = new MemberEntry(member, now);
            _entries.Add(member.Id, entry);
            Enlist(member);
        }

        entry.IsMet |= isMet;
        entry.WasPresent |= member.IsPresent;
        UpdateEvictionList(entry);
        _present = null;
        Changes++;
        return true;
    }

    /// <summary>Sets the tags of a known member. They are kept when its record changes.</summary>
    public void SetTags(NodeId id, IReadOnlyDictionary<string, string> tags)
    {
        if (_entries.TryGetValue(id, out MemberEntry? entry) && entry.Member.Tags != tags)
        {
            Member tagged = entry.Member.With(tags);
            Replace(entry.Member, tagged);
            entry.Member = tagged;
            _present = null;
            Changes++;
        }
    }

    /// <summary>Records that a connection to a member is open, so that the member is known from more than
    /// reports.</summary>
    public void Meet(NodeId id)
    {
        if (_entries.TryGetValue(id, out MemberEntry? entry) && !entry.IsMet)
        {
            entry.IsMet = true;
            UpdateEvictionList(entry);
        }
    }

    /// <summary>Limits the corrections for a member to one per <paramref name="span"/>.</summary>
    /// <returns>Whether a node may be corrected now.</returns>
    public bool MayCorrect(NodeId id, MonotonicTime now, TimeSpan span)
    {
        if (!_entries.TryGetValue(id, out MemberEntry? entry) || now < entry.CorrectAfter)
        {
            return false;
        }

        entry.CorrectAfter = now + span;
        return true;
    }

    /// <summary>Returns whether a transport signal or a suspicion may trigger a probe of a member now.</summary>
    public bool MayProbe(NodeId id, MonotonicTime now) =>
        _entries.TryGetValue(id, out MemberEntry? entry) && now >= entry.ProbeAfter;

    /// <summary>Makes <see cref="MayProbe"/> return false for a member until the given time.</summary>
    public void HoldProbes(NodeId id, MonotonicTime until)
    {
        if (_entries.TryGetValue(id, out MemberEntry? entry))
        {
            entry.ProbeAfter = until;
        }
    }

    /// <summary>Removes the tombstones older than the retention time.</summary>
    public void PruneTombstones(MonotonicTime now, TimeSpan retention)
    {
        while (_tombstones.First?.Value is { } oldest && now - oldest.Since >= retention)
        {
            Remove(oldest);
        }
    }

    /// <summary>Draws distinct members of <see cref="NeighboursOf"/>, except one, in random order.</summary>
    public List<Member> Draw(int count, NodeId self, NodeId except, DeterministicRandom random)
    {
        if (IsLarge)
        {
            NodeId[] neighbours = Array.FindAll(NeighboursOf(self), id => id != except);
            random.Shuffle(neighbours.AsSpan());
            return [.. neighbours.Take(count).Select(id => Find(id)!)];
        }

        // A uniform sample, by Floyd's algorithm.
        int size = Math.Min(_sorted.Count, count + 2);
        List<int> indexes = new(size);
        for (int i = _sorted.Count - size; i < _sorted.Count; i++)
        {
            int position = random.NextInt32(i + 1);
            indexes.Add(indexes.Contains(position) ? i : position);
        }

        random.Shuffle(CollectionsMarshal.AsSpan(indexes));
        return
        [
            .. indexes.Select(position => _sorted[position])
                .Where(member => member.Id != self && member.Id != except)
                .Take(count),
        ];
    }

    /// <summary>Gets a member's contribution to <see cref="Hash"/>. Nodes compare their hashes, so the formula must
    /// never change.</summary>
    private static ulong HashOf(Member member) => DeterministicRandom.Mix(member.Id.High
        ^ DeterministicRandom.Mix(member.Id.Low ^ DeterministicRandom.Mix(
            (2 * (ulong)member.Incarnation) + (member.Status == MemberStatus.Suspect ? 1UL : 0))));

    private void Replace(Member before, Member after)
    {
        if (before.IsPresent && after.IsPresent && before.Address == after.Address)
        {
            _sorted[_sorted.BinarySearch(after, ById)] = after;
            Hash += HashOf(after) - HashOf(before);
            return;
        }

        Delist(before);
        Enlist(after);
    }

    private void Enlist(Member member)
    {
        if (!member.IsPresent)
        {
            return;
        }

        _sorted.Insert(~_sorted.BinarySearch(member, ById), member);
        _byAddress.Add(member.Address, member.Id);
        Hash += HashOf(member);
        _neighbours = null;
    }

    private void Delist(Member member)
    {
        if (!member.IsPresent)
        {
            return;
        }

        _sorted.RemoveAt(_sorted.BinarySearch(member, ById));
        _byAddress.Remove(member.Address, member.Id);
        Hash -= HashOf(member);
        _neighbours = null;
    }

    /// <summary>Moves an entry to its eviction list: that of tombstones, that of members known only from reports, or
    /// none.</summary>
    private void UpdateEvictionList(MemberEntry entry)
    {
        LinkedList<MemberEntry>? list = !entry.Member.IsPresent ? _tombstones : entry.IsMet ? null : _unmet;
        if (list != entry.EvictionNode.List || list == _tombstones)
        {
            entry.EvictionNode.List?.Remove(entry.EvictionNode);
            list?.AddLast(entry.EvictionNode);
        }
    }

    private bool TryEvictAtAddress(Member member, bool isMet)
    {
        if (!member.IsPresent || _byAddress[member.Address] is not { Count: >= MembersPerAddress } ids)
        {
            return true;
        }

        if (isMet)
        {
            Remove(_entries[ids[0]]);
        }

        return isMet;
    }

    private bool TryEvict(bool isMet)
    {
        MemberEntry? expendable = _tombstones.First?.Value ?? (isMet ? _unmet.Last?.Value : null);
        if (expendable is not null)
        {
            Remove(expendable);
        }

        return expendable is not null;
    }

    private void Remove(MemberEntry entry)
    {
        Delist(entry.Member);
        entry.EvictionNode.List?.Remove(entry.EvictionNode);
        _entries.Remove(entry.Member.Id);
    }
}
