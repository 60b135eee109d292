using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Selects the members that have certain tags. The default value selects all members.</summary>
internal readonly struct TagFilter(KeyValuePair<string, string>[]? tags)
{
    private const int StackLimit = 256;

    /// <summary>Returns a filter that also requires another tag.</summary>
    public TagFilter And(string tag, string value) => new([.. tags ?? [], new(tag, value)]);

    /// <summary>Copies the selected members. Each call does that, so it allocates only the result.</summary>
    public Member[] Select(ReadOnlySpan<Member> members)
    {
        if (tags is null)
        {
            return members.ToArray();
        }

        Span<int> indexes = members.Length <= StackLimit ? stackalloc int[members.Length] : new int[members.Length];
        int count = 0;
        for (int i = 0; i < members.Length; i++)
        {
            if (Matches(members[i]))
            {
                indexes[count++] = i;
            }
        }

        Member[] selected = new Member[count];
        for (int i = 0; i < count; i++)
        {
            selected[i] = members[indexes[i]];
        }

        return selected;
    }

    /// <summary>Returns a group's name and the tags, such as <c>orders where role=worker</c>.</summary>
    public string Describe(GroupName group) =>
        $"{group} where {string.Join(" and ", (tags ?? []).Select(static tag => $"{tag.Key}={tag.Value}"))}";

    /// <summary>Creates the failure of a call for which no member is selected.</summary>
    public CallFailure DescribeNoMembers(GroupName group, string method)
    {
        if (tags is null)
        {
            return CallFailure.NoMembers(group, method);
        }

        string message = $"No member matches '{Describe(group)}'.";
        return new CallFailure(new CallError(ReplyStatus.Unreachable, CallResult.Unreachable, message), method);
    }

    private bool Matches(Member member)
    {
        foreach ((string tag, string value) in tags ?? [])
        {
            if (member.Tags.GetValueOrDefault(tag) != value)
            {
                return false;
            }
        }

        return true;
    }
}
