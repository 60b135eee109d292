using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Values;

/// <summary>Stores the tags received from all members. It shows the tags of current members in this node's views, and
/// adds them to the shared values of the group <c>all</c>, so that anti-entropy repairs them too.
/// Thread-safe.</summary>
/// <remarks>Tags can arrive before their member appears in the view, and a member can return. So the tags of an absent
/// member are kept for a minute.</remarks>
internal sealed class MemberTagTable(NodeContext context, ValueCopy copy)
{
    private static readonly TimeSpan s_absentRetention = TimeSpan.FromMinutes(1);

    /// <summary>How far the number of stored entries may exceed the size of the view.</summary>
    private const int AbsentLimit = 4096;

    /// <summary>How many preceding entries of a batch are searched for equal tags.</summary>
    private const int SharingDistance = 32;

    private readonly GroupState _all = context.Groups.GetOrAdd(GroupName.All);
    private readonly Lock _lock = new();
    private readonly Dictionary<NodeId, TagEntry> _entries = [];

    /// <summary>The timestamp at which each node with stored tags was first found absent from the view.</summary>
    private readonly Dictionary<NodeId, long> _absent = [];

    /// <summary>The view to which the tags were last applied; null at first.</summary>
    private GroupView? _view;

    /// <summary>Stores the entries that are newer than the known tags.</summary>
    /// <returns>The number of entries that changed a current member.</returns>
    public int Merge(IReadOnlyList<ValueEntry> entries)
    {
        int invalid = 0;
        List<TagEntry> newer = [];
        lock (_lock)
        {
            if (_view is null)
            {
                context.Loops.Start("tracking the members' tags", FollowViewAsync, context.Runtime.Stopped);
            }

            GroupView view = CatchUp();
            foreach (ValueEntry entry in entries)
            {
                TagEntry? known = _entries.GetValueOrDefault(entry.Writer);
                if (known is not null && !entry.Beats(known.Entry))
                {
                    continue;
                }

                if (entry.Key.Key != entry.Writer.ToString() || ReadTags(entry, newer) is not { } tags
                    || (known is null && _entries.Count >= view.Members.Count + AbsentLimit
                        && !view.Contains(entry.Writer)))
                {
                    invalid++;
                    continue;
                }

                newer.Add(_entries[entry.Writer] = new TagEntry(entry, tags));
            }

            if (invalid > 0)
            {
                copy.Report.OnInvalid(copy.Group, invalid);
            }

            return Apply(newer, view);
        }
    }

    /// <summary>Parses an entry's tags. Many members have equal tags, such as a role, so equal entries in a batch share
    /// one dictionary.</summary>
    private static IReadOnlyDictionary<string, string>? ReadTags(ValueEntry entry, List<TagEntry> earlier)
    {
        for (int i = earlier.Count - 1; i >= Math.Max(0, earlier.Count - SharingDistance); i--)
        {
            if (earlier[i].Entry.Value.AsSpan().SequenceEqual(entry.Value))
            {
                return earlier[i].Tags;
            }
        }

        return TagFormat.Read(entry.Value);
    }

    private async Task FollowViewAsync()
    {
        using ViewWatcher watcher = _all.Watch();
        while (await watcher.NextAsync(CancellationToken.None).ConfigureAwait(false) is not null)
        {
            lock (_lock)
            {
                CatchUp();
            }
        }
    }

    /// <summary>Applies the tags of members that changed in the latest view, and drops the tags of members that have
    /// been absent for too long.</summary>
    /// <returns>The latest view.</returns>
    private GroupView CatchUp()
    {
        GroupView view = _all.View;
        List<TagEntry> concerned = [];
        foreach (MemberDifference difference in MemberDifference.Between((_view ?? view).AsSpan(), view.AsSpan()))
        {
            if (_entries.TryGetValue(difference.Member.Id, out TagEntry? tagEntry))
            {
                concerned.Add(tagEntry);
            }
        }

        Apply(concerned, view);
        _view = view;
        foreach ((NodeId member, long since) in _absent)
        {
            if (context.Options.TimeProvider.GetElapsedTime(since) > s_absentRetention)
            {
                _absent.Remove(member);
                _entries.Remove(member);
            }
        }

        return view;
    }

    /// <summary>Updates the shared values and the views with the given tags.</summary>
    /// <returns>The number of entries that were new to the shared values.</returns>
    private int Apply(List<TagEntry> shown, GroupView view)
    {
        List<ValueEntry> entries = [];
        List<MemberTags> changes = [];
        foreach (TagEntry tagEntry in shown)
        {
            if (view.Find(tagEntry.Entry.Writer) is { } member)
            {
                _absent.Remove(member.Id);
                if (copy.Find(tagEntry.Entry.Key) != tagEntry.Entry)
                {
                    entries.Add(tagEntry.Entry);
                }

                if (member.Tags != tagEntry.Tags)
                {
                    changes.Add(new MemberTags(member.Id, tagEntry.Tags));
                }
            }
            else if (_absent.TryAdd(tagEntry.Entry.Writer, context.Options.TimeProvider.GetTimestamp()))
            {
                copy.RemoveTags(tagEntry.Entry.Key);
            }
        }

        if (changes.Count > 0)
        {
            // Posting under the lock keeps older tags from overtaking newer ones. The loop must therefore run on
            // another thread.
            context.Runtime.Post(new SetTags(changes), ReadScheduling.Soon);
        }

        return copy.Merge(entries).Taken;
    }

    private sealed record TagEntry(ValueEntry Entry, IReadOnlyDictionary<string, string> Tags);
}
