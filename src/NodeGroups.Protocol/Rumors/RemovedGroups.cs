using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Remembers the groups that this node has left, so that after a return it neither delivers rumors twice nor
/// reuses sequence numbers.</summary>
/// <remarks>
/// <para>A group's whole state is kept for at most <see cref="GossipSettings.OriginMemory"/>. This node's last sequence
/// number in the group is then kept six times as long, because other nodes may remember it. At most 65,536 such numbers
/// are kept.</para>
/// <para>Once a number is forgotten, any group without a remembered number starts at the next multiple of 2^32 above
/// the highest forgotten number. Receivers recognize such a start, and do not report the numbers below it as
/// lost.</para>
/// </remarks>
internal sealed class RemovedGroups(GossipSettings settings)
{
    private const int CountLimit = 65_536;
    private const int CountRetentionFactor = 6;
    private const ulong BaseDistance = 1UL << 32;
    private readonly List<(GossipGroup Group, MonotonicTime End)> _groups = [];
    private readonly Dictionary<GroupName, (ulong Count, MonotonicTime End)> _published = [];
    private readonly Queue<(GroupName Group, MonotonicTime End)> _ends = new();
    private ulong _highest;

    /// <summary>Gets the number of publication counts of groups that are not kept.</summary>
    public int CountsKept => _published.Count;

    /// <summary>Adds a group that the node has left.</summary>
    public void Add(GossipGroup group, MonotonicTime now) => _groups.Add((group, now + settings.OriginMemory));

    /// <summary>Takes a group that is no longer to be kept, if there is one.</summary>
    public GossipGroup? TakeForgotten(MonotonicTime now)
    {
        while (_ends.TryPeek(out (GroupName Group, MonotonicTime End) first)
            && (first.End <= now || _ends.Count > CountLimit))
        {
            _ends.Dequeue();
            if (_published.TryGetValue(first.Group, out (ulong Count, MonotonicTime End) kept) && kept.End == first.End)
            {
                _published.Remove(first.Group);
                _highest = Math.Max(_highest, kept.Count);
            }
        }

        if (_groups.Count == 0 || (_groups.Count <= settings.RemovedGroupsLimit && _groups[0].End > now))
        {
            return null;
        }

        GossipGroup forgotten = _groups[0].Group;
        _groups.RemoveAt(0);
        if (forgotten.Published > 0)
        {
            MonotonicTime end = now + (CountRetentionFactor * settings.OriginMemory);
            _published[forgotten.Name] = (forgotten.Published, end);
            _ends.Enqueue((forgotten.Name, end));
        }

        return forgotten;
    }

    /// <summary>Removes a group to which the node has returned.</summary>
    public void Return(GossipGroup group) => _groups.RemoveAll(left => left.Group == group);

    /// <summary>Gets the publication count with which a group that was not kept starts.</summary>
    public ulong TakePublished(GroupName group) =>
        _published.Remove(group, out (ulong Count, MonotonicTime End) kept) ? kept.Count
        : _highest == 0 ? 0
        : BaseOf(_highest) + BaseDistance;

    /// <summary>Gets the multiple of 2^32 after which the numbering that contains a sequence number has
    /// started.</summary>
    public static ulong BaseOf(ulong sequence) => (sequence - 1) & ~(BaseDistance - 1);
}
