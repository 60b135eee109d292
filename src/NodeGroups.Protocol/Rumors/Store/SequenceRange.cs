namespace NodeGroups.Gossip;

/// <summary>An inclusive range of sequence numbers of one origin's rumors.</summary>
internal readonly record struct SequenceRange(ulong First, ulong Last)
{
    public ulong Count => Last - First + 1;
}
