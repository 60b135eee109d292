using NodeGroups.Values;

namespace NodeGroups.Runtime;

/// <summary>Summarizes, for the cluster report, how many members of each group have identical shared values.</summary>
internal static class ValueAgreement
{
    /// <summary>Returns the summary of each group in which a member has values.</summary>
    /// <param name="members">The members in view.</param>
    /// <param name="statuses">The status of each; null for one that has not answered.</param>
    public static Dictionary<GroupName, ValuesSummary> Describe(
        IReadOnlyList<Member> members, IReadOnlyList<NodeStatus?> statuses)
    {
        // A status can be some seconds old, so the view decides who is still in a group.
        IEnumerable<Copy> copies =
            from answer in members.Zip(statuses)
            from held in answer.Second?.HeldGroups ?? []
            where held.Values is not null && (held.Group == GroupName.All || answer.First.Groups.Contains(held.Group))
            select new Copy(held.Group, held.Values!, answer.Second!.DataFolderProblem is not null);
        return copies.GroupBy(static copy => copy.Group)
            .Where(static group => group.Any(static copy => copy.Values.Count > 0))
            .ToDictionary(static group => group.Key, static group => Describe([.. group]));
    }

    private static ValuesSummary Describe(Copy[] copies)
    {
        // Only complete copies count: the empty ones of several joining members are equal, too.
        Copy[] agreeing = copies.Where(static copy => copy.Values.IsComplete)
            .GroupBy(static copy => copy.Values.Digest)
            .MaxBy(static same => (same.Count(), same.First().Values.Count))?.ToArray() ?? [];
        return new ValuesSummary(
            (agreeing.Length > 0 ? agreeing : copies).Max(static copy => copy.Values.Count),
            agreeing.Length,
            agreeing.Count(static copy => copy.Values.HasDataFolder && !copy.HasFailingDisk),
            copies.Count(static copy => copy.HasFailingDisk));
    }

    private sealed record Copy(GroupName Group, HeldValues Values, bool HasFailingDisk);
}
