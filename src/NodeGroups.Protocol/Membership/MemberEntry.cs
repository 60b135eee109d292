namespace NodeGroups.Protocol.Membership;

/// <summary>An entry of the <see cref="MemberTable"/>: a member's record, and the local bookkeeping about that
/// member.</summary>
internal sealed class MemberEntry(Member member, MonotonicTime since)
{
    public Member Member { get; set; } = member;

    /// <summary>When the record was last set.</summary>
    public MonotonicTime Since { get; set; } = since;

    /// <summary>The entry's node in one of the table's eviction lists. It is in no list if the entry cannot be
    /// evicted.</summary>
    public LinkedListNode<MemberEntry> EvictionNode => field ??= new LinkedListNode<MemberEntry>(this);

    /// <summary>Whether this node has received a message of the member, or had a connection to it.</summary>
    public bool IsMet { get; set; }

    /// <summary>Whether the member was ever in this node's view.</summary>
    public bool WasPresent { get; set; }

    /// <summary>The earliest time for the next correction that is sent to or about the member.</summary>
    public MonotonicTime CorrectAfter { get; set; } = MonotonicTime.Zero;

    /// <summary>The earliest time at which a transport signal or a suspicion may trigger another probe.</summary>
    public MonotonicTime ProbeAfter { get; set; } = MonotonicTime.Zero;
}
