namespace NodeGroups.Protocol;

/// <summary>
/// One difference between two member lists: a member that was added, was removed or has a changed record.
/// </summary>
/// <remarks>
/// Views share the records that have not changed, so finding and applying differences reads only a few records. This
/// matters with a thousand members, because most records are not in the processor's cache.
/// </remarks>
/// <param name="Before">The record in the earlier list; null if the member was added.</param>
/// <param name="After">The record in the later list; null if the member was removed.</param>
internal readonly record struct MemberDifference(Member? Before, Member? After)
{
    /// <summary>
    /// Orders members by ID, then by address, because unreached members of a defined group have no ID yet.
    /// </summary>
    private static readonly Comparer<Member> s_order = Comparer<Member>.Create(static (left, right) =>
        left.Id.CompareTo(right.Id) is not 0 and int order ? order : left.Address.CompareTo(right.Address));

    /// <summary>Gets the latest record.</summary>
    public Member Member => After ?? Before!;

    /// <summary>Returns the differences between two lists. The lists and the result are sorted like a view.</summary>
    public static List<MemberDifference> Between(ReadOnlySpan<Member> before, ReadOnlySpan<Member> after)
    {
        List<MemberDifference> differences = [];
        int i = 0;
        int j = 0;
        while (i < before.Length || j < after.Length)
        {
            if (i < before.Length && j < after.Length && ReferenceEquals(before[i], after[j]))
            {
                i++;
                j++;
                continue;
            }

            int order = i == before.Length ? 1 : j == after.Length ? -1 : s_order.Compare(before[i], after[j]);
            differences.Add(new MemberDifference(order <= 0 ? before[i++] : null, order >= 0 ? after[j++] : null));
        }

        return differences;
    }

    /// <summary>
    /// Returns a list with differences applied. The members and the differences must be sorted like a view.
    /// </summary>
    public static Member[] Apply(ReadOnlySpan<Member> members, List<MemberDifference> differences)
    {
        int count = members.Length;
        foreach ((Member? before, Member? after) in differences)
        {
            count += (after is null ? 0 : 1) - (before is null ? 0 : 1);
        }

        Member[] changed = new Member[count];
        Span<Member> rest = changed;
        foreach (MemberDifference difference in differences)
        {
            int place = members.BinarySearch(difference.Member, s_order);
            int unchanged = place >= 0 ? place : ~place;
            members[..unchanged].CopyTo(rest);
            members = members[(difference.Before is null ? unchanged : unchanged + 1)..];
            rest = rest[unchanged..];
            if (difference.After is { } after)
            {
                rest[0] = after;
                rest = rest[1..];
            }
        }

        members.CopyTo(rest);
        return changed;
    }
}
