namespace NodeGroups.Gossip;

/// <summary>Consecutive numbers of one origin's rumors.</summary>
internal readonly record struct SequenceRange(ulong First, ulong Last)
{
    public ulong Count => Last - First + 1;
}
