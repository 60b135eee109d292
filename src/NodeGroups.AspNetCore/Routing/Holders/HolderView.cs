namespace NodeGroups.Routing;

/// <summary>The instances that share keys, and each key's <em>owner</em>, which knows its holder. Immutable.</summary>
/// <remarks>Owners are chosen by rendezvous hashing of the IDs alone. <c>FindOwner</c> also depends on which members
/// are still starting, so two instances with the same members could disagree.</remarks>
internal sealed class HolderView
{
    public HolderView(IReadOnlyList<Member> members)
        : this(members, [.. members.Select(static member => member.Id)])
    {
    }

    private HolderView(IReadOnlyList<Member> members, NodeId[] ids)
    {
        (Members, Ids) = (members, ids);
        Hash = ids.Aggregate(0UL, static (sum, id) => sum + Mix(id.High ^ id.Low));
    }

    /// <summary>Gets the members that this instance can send to.</summary>
    public IReadOnlyList<Member> Members { get; }

    /// <summary>Gets the IDs of the <see cref="Members"/>, and then that of a sponsored member.</summary>
    public NodeId[] Ids { get; }

    /// <summary>Gets the instance that still counts a member which this one has declared dead; usually none.</summary>
    public NodeId Sponsor { get; private init; }

    /// <summary>Gets a number that is equal for views with the same members.</summary>
    public ulong Hash { get; }

    public static NodeId FindOwner(NodeId[] members, KeyHash key)
    {
        NodeId owner = members[0];
        ulong highest = 0;
        foreach (NodeId member in members)
        {
            ulong score = Mix(key.Low ^ member.Low);
            if (score > highest)
            {
                (owner, highest) = (member, score);
            }
        }

        return owner;
    }

    public NodeId FindOwner(KeyHash key) => FindOwner(Ids, key);

    public bool Contains(NodeId id) => Ids.Contains(id);

    public Member? Find(NodeId id) => Members.ElementAtOrDefault(Array.IndexOf(Ids, id));

    /// <summary>Returns a member's view if that has exactly one further member, and otherwise null.</summary>
    public HolderView? TryExtend(NodeId sponsor, IReadOnlyList<NodeId> ids) =>
        ids.Count == Ids.Length + 1 && Contains(sponsor) && ids.Except(Ids).ToArray() is [var further]
            ? new HolderView(Members, [.. Ids, further]) { Sponsor = sponsor }
            : null;

    /// <summary>The finalizer of SplitMix64.</summary>
    private static ulong Mix(ulong value)
    {
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
        return value ^ (value >> 31);
    }
}
