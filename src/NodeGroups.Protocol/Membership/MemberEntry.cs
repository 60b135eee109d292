namespace NodeGroups.Protocol.Membership;

/// <summary>A record of a <see cref="MemberTable"/>, with what this node stores beside it.</summary>
internal sealed class MemberEntry(Member member, MonotonicTime since)
{
    /// <summary>The record.</summary>
    public Member Member { get; set; } = member;

    /// <summary>When it was recorded.</summary>
    public MonotonicTime Since { get; set; } = since;

    /// <summary>Its place among the entries that a full table can replace; in no list if it cannot be
    /// replaced.</summary>
    public LinkedListNode<MemberEntry> Place => field ??= new LinkedListNode<MemberEntry>(this);

    /// <summary>Whether this node has received a message of the member, or had a connection to it.</summary>
    public bool IsMet { get; set; }

    /// <summary>Whether the member was ever in this node's view.</summary>
    public bool WasPresent { get; set; }

    /// <summary>When another node may be corrected about the member again.</summary>
    public MonotonicTime CorrectAfter { get; set; } = MonotonicTime.Zero;

    /// <summary>When evidence may start a probe again.</summary>
    public MonotonicTime ProbeAfter { get; set; } = MonotonicTime.Zero;
}
