namespace NodeGroups.Runtime;

/// <summary>The order in which this node queries members for its own needs, where any of them would do.</summary>
internal static class MemberOrder
{
    /// <summary>Returns 0 for a prompt member, 1 for a slow one, and 2 for a suspected one.</summary>
    public static int RankOf(Member member, INodeLoop loop)
    {
        if (member.Status == MemberStatus.Suspect)
        {
            return 2;
        }

        return loop.IsSlow(member.Id) ? 1 : 0;
    }
}
