namespace NodeGroups;

/// <summary>The difference between two views of a group.</summary>
/// <param name="Current">The view after the change.</param>
/// <param name="Joined">The new members.</param>
/// <param name="Left">Members that have left the cluster or the group.</param>
/// <param name="Failed">Members that were declared dead.</param>
public sealed record GroupViewChange(
    GroupView Current, IReadOnlyList<Member> Joined, IReadOnlyList<Member> Left, IReadOnlyList<Member> Failed)
{
    private const int NamedMembers = 5;

    /// <summary>Gets the group.</summary>
    public GroupName Group => Current.Group;

    /// <summary>Returns the change as a string, which names a few of the affected members.</summary>
    /// <returns>For example <c>orders v3 (2 members), joined: alpha(1f2e3d4c)@127.0.0.1:7400</c>.</returns>
    public override string ToString() =>
        $"{Current}{Describe("joined", Joined)}{Describe("left", Left)}{Describe("failed", Failed)}";

    private static string Describe(string what, IReadOnlyList<Member> members)
    {
        if (members.Count == 0)
        {
            return string.Empty;
        }

        string more = members.Count > NamedMembers ? $" and {members.Count - NamedMembers} more" : string.Empty;
        return $", {what}: {string.Join(", ", members.Take(NamedMembers))}{more}";
    }
}
