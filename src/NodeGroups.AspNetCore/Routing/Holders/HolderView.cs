namespace NodeGroups.Routing;

/// <summary>The instances that share keys, and each key's <em>owner</em>, which knows its holder. Immutable.</summary>
/// <remarks>Owners are chosen by rendezvous hashing of the IDs alone. <c>FindOwner</c> also depends on which members
/// are still starting, so two instances with the same members could disagree.</remarks>
internal sealed class HolderView(IReadOnlyList<Member> members)
{
    public IReadOnlyList<Member> Members => members;

    /// <summary>Gets a number that is equal for views with the same members.</summary>
    public ulong Hash { get; } = members.Aggregate(0UL, static (sum, member) => sum + Mix(member.Id.High ^ member.Id.Low));

    public bool Contains(NodeId id) => members.Any(member => member.Id == id);

    public Member FindOwner(KeyHash key)
    {
        Member owner = members[0];
        ulong highest = 0;
        for (int i = 0; i < members.Count; i++)
        {
            ulong score = Mix(key.Low ^ members[i].Id.Low);
            if (score > highest)
            {
                (owner, highest) = (members[i], score);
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
