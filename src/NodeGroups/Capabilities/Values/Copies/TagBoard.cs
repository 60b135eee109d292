using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Values;

/// <summary>The tags of all members. It puts those of members in view into the views, and into the copy of
/// <c>all</c>, so that members compare them. Thread-safe.</summary>
/// <remarks>Tags can arrive before their member, and a member can return. So those of an absent one wait a
/// minute.</remarks>
internal sealed class TagBoard(NodeContext context, ValueCopy copy)
{
    private static readonly TimeSpan s_absenceLimit = TimeSpan.FromMinutes(1);

    /// <summary>How many more members than are in view can have tags here.</summary>
    private const int AbsentLimit = 4096;

    /// <summary>How many of the entries before are searched for equal tags.</summary>
    private const int SharingDistance = 32;

    private readonly GroupState _all = context.Groups.GetOrAdd(GroupName.All);
    private readonly Lock _lock = new();
    private readonly Dictionary<NodeId, Posting> _postings = [];

    /// <summary>The timestamp since which a member with a posting is not in view.</summary>
    private readonly Dictionary<NodeId, long> _absent = [];

    /// <summary>The view by which all postings are shown; null before the first.</summary>
    private GroupView? _view;

    /// <summary>Takes the newer ones of entries with tags.</summary>
    /// <returns>The number that have changed a member in view.</returns>
    public int Merge(IReadOnlyList<ValueEntry> entries)
    {
        int invalid = 0;
        List<Posting> newer = [];
        lock (_lock)
        {
            if (_view is null)
            {
                context.Loops.Start("tracking the members' tags", FollowViewAsync, context.Runtime.Stopped);
            }

            GroupView view = CatchUp();
            foreach (ValueEntry entry in entries)
            {
                Posting? known = _postings.GetValueOrDefault(entry.Writer);
                if (known is not null && !entry.Beats(known.Entry))
                {
                    continue;
                }

                if (entry.Key.Key != entry.Writer.ToString() || ReadTags(entry, newer) is not { } tags
                    || (known is null && _postings.Count >= view.Members.Count + AbsentLimit
                        && !view.Contains(entry.Writer)))
                {
                    invalid++;
                    continue;
                }

                newer.Add(_postings[entry.Writer] = new Posting(entry, tags));
            }

            if (invalid > 0)
            {
                copy.Report.OnInvalid(copy.Group, invalid);
            }

            return Show(newer, view);
        }
    }

    /// <summary>Many members have the same tags, such as a role. Those that arrive together share one
    /// dictionary.</summary>
    private static IReadOnlyDictionary<string, string>? ReadTags(ValueEntry entry, List<Posting> earlier)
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

    /// <summary>Shows the postings of members that differ in the latest view, and drops those of members that have been
    /// absent for too long.</summary>
    /// <returns>That view.</returns>
    private GroupView CatchUp()
    {
        GroupView view = _all.View;
        List<Posting> concerned = [];
        foreach (MemberDifference difference in MemberDifference.Between((_view ?? view).AsSpan(), view.AsSpan()))
        {
            if (_postings.TryGetValue(difference.Member.Id, out Posting? posting))
            {
                concerned.Add(posting);
            }
        }

        Show(concerned, view);
        _view = view;
        foreach ((NodeId member, long since) in _absent)
        {
            if (context.Options.TimeProvider.GetElapsedTime(since) > s_absenceLimit)
            {
                _absent.Remove(member);
                _postings.Remove(member);
            }
        }

        return view;
    }

    /// <summary>Brings the copy and the views in line with some postings.</summary>
    /// <returns>The number that are new in the copy.</returns>
    private int Show(List<Posting> shown, GroupView view)
    {
        List<ValueEntry> entries = [];
        List<MemberTags> changes = [];
        foreach (Posting posting in shown)
        {
            if (view.Find(posting.Entry.Writer) is { } member)
            {
                _absent.Remove(member.Id);
                if (copy.Find(posting.Entry.Key) != posting.Entry)
                {
                    entries.Add(posting.Entry);
                }

                if (member.Tags != posting.Tags)
                {
                    changes.Add(new MemberTags(member.Id, posting.Tags));
                }
            }
            else if (_absent.TryAdd(posting.Entry.Writer, context.Options.TimeProvider.GetTimestamp()))
            {
                copy.RemoveTags(posting.Entry.Key);
            }
        }

        if (changes.Count > 0)
        {
            // Posted under the lock, so that older tags cannot overtake newer ones, and so read on another thread.
            context.Runtime.Post(new SetTags(changes), ReadTime.Soon);
        }

        return copy.Merge(entries).Taken;
    }

    private sealed record Posting(ValueEntry Entry, IReadOnlyDictionary<string, string> Tags);
}
