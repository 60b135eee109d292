namespace NodeGroups.Runtime;

/// <summary>Ranks members by responsiveness, for the library's queries that any member could reply to.</summary>
internal static class MemberOrder
{
    /// <summary>Returns 0 for a responsive member, 1 for a slow member, and 2 for a suspected member.</summary>
    public static int RankOf(Member member, INodeLoop loop)
    {
        if (member.Status == MemberStatus.Suspect)
        {
            return 2;
        }

        return loop.IsSlow(member.Id) ? 1 : 0;
    }
}
