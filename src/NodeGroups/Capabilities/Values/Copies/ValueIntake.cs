namespace NodeGroups.Values;

/// <summary>Validates incoming writes of shared values, and merges them into this node's copy. Writes that carry a
/// member's tags go to the <see cref="MemberTagTable"/> instead. Thread-safe.</summary>
/// <param name="copy">The group's copy.</param>
/// <param name="tags">The members' tags; null for any group but <c>all</c>.</param>
internal sealed class ValueIntake(ValueCopy copy, MemberTagTable? tags)
{
    public MergeCounts Merge(IReadOnlyList<ValueEntry> entries, bool isGossip = false)
    {
        List<ValueEntry> values = new(entries.Count);
        List<ValueEntry> tagged = [];
        foreach (ValueEntry entry in entries)
        {
            if (entry.IsValid && (tags is not null || !entry.Key.IsTags))
            {
                (entry.Key.IsTags ? tagged : values).Add(entry);
            }
        }

        int invalid = entries.Count - values.Count - tagged.Count;
        if (invalid > 0)
        {
            copy.Report.OnInvalid(copy.Group, invalid);
        }

        MergeCounts counts = isGossip ? copy.MergeGossip(values) : copy.Merge(values);
        return counts.Add(new MergeCounts(tagged.Count > 0 ? tags!.Merge(tagged) : 0, invalid));
    }
}
