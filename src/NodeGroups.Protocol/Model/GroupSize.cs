namespace NodeGroups.Protocol;

/// <summary>What changes with the number of members of a group, or of the cluster.</summary>
/// <remarks>Released nodes use the same numbers, and routes and receipts work best if all members agree.</remarks>
internal static class GroupSize
{
    /// <summary>Returns whether a node talks regularly only to its eight neighbours, and not to every member. That
    /// bounds its connections and its traffic.</summary>
    public static bool TalksToNeighbours(int members) => members > 32;

    /// <summary>Returns whether messages and their repair stay on the connections to the neighbours, although other
    /// routes need fewer copies. Each of those opens a connection for every member.</summary>
    public static bool LimitsDials(int members) => members > 100;

    /// <summary>Returns whether only a publisher's neighbours confirm its messages. Receipts of all members would need
    /// a connection to each.</summary>
    public static bool HasReceiptsOfNeighboursOnly(int members) => members > 256;
}
