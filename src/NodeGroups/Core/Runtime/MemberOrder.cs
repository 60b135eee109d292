namespace NodeGroups.Runtime;

/// <summary>The order in which this node turns to members where any of them would do.</summary>
internal static class MemberOrder
{
    /// <summary>Puts members in random order, but slow ones after the prompt ones, and suspected ones last.</summary>
    public static void Draw(Member[] members, INodeLoop loop)
    {
        loop.Random.Shuffle(members);
        foreach (Member member in members)
        {
            if (RankOf(member, loop) > 0)
            {
                Sort(members, loop);
                return;
            }
        }
    }

    /// <summary>Returns 0 for a prompt member, 1 for a slow one, and 2 for a suspected one.</summary>
    public static int RankOf(Member member, INodeLoop loop)
    {
        if (member.Status == MemberStatus.Suspect)
        {
            return 2;
        }

        return loop.IsSlow(member.Id) ? 1 : 0;
    }

    // The sort must be stable, or the choice among equals would not be even.
    private static void Sort(Member[] members, INodeLoop loop) =>
        members.OrderBy(member => RankOf(member, loop)).ToArray().CopyTo(members, 0);
}
