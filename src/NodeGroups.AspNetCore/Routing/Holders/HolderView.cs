namespace NodeGroups.Routing;

/// <summary>The instances that share keys, and each key's <em>owner</em>, which knows its holder. Immutable.</summary>
/// <remarks>Owners are chosen by rendezvous hashing of the IDs alone. <c>FindOwner</c> also depends on which members
/// are still starting, so two instances with the same members could disagree.</remarks>
internal sealed class HolderView(IReadOnlyList<Member> members)
{
    public IReadOnlyList<Member> Members => members;

    public NodeId[] Ids { get; } = [.. members.Select(static member => member.Id)];

    /// <summary>Gets a number that is equal for views with the same members.</summary>
    public ulong Hash { get; } = members.Aggregate(0UL, static (sum, member) => sum + Mix(member.Id.High ^ member.Id.Low));

    public bool Contains(NodeId id) => Ids.Contains(id);

    public Member FindOwner(KeyHash key) => members[FindOwner(Ids, key)];

    /// <returns>The index of the key's owner.</returns>
    public static int FindOwner(NodeId[] members, KeyHash key)
    {
        int owner = 0;
        ulong highest = 0;
        for (int i = 0; i < members.Length; i++)
        {
            ulong score = Mix(key.Low ^ members[i].Low);
            if (score > highest)
            {
                (owner, highest) = (i, score);
            }
        }

        return owner;
    }

    /// <summary>The finalizer of SplitMix64.</summary>
    private static ulong Mix(ulong value)
    {
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
        return value ^ (value >> 31);
    }
}
