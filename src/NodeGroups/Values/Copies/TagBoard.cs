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
    private Dictionary<NodeId, Posting>? _postings;

    /// <summary>Takes the newer ones of entries with tags.</summary>
    /// <returns>The number that have changed a member in view.</returns>
    public int Merge(IReadOnlyList<ValueEntry> entries)
    {
        int invalid = 0;
        List<Posting> newer = [];
        lock (_lock)
        {
            if (_postings is null)
            {
                _postings = [];
                _ = Background.Run(FollowViewAsync);
            }

            foreach (ValueEntry entry in entries)
            {
                Posting? known = _postings.GetValueOrDefault(entry.Writer);
                if (known is not null && !entry.Beats(known.Entry))
                {
                    continue;
                }

                if (entry.Key.Key != entry.Writer.ToString() || ReadTags(entry, newer) is not { } tags
                    || (known is null && !HasRoomFor(entry.Writer, _postings)))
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

            return Show(newer, _postings);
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

    private bool HasRoomFor(NodeId member, Dictionary<NodeId, Posting> postings)
    {
        GroupView view = _all.View;
        if (postings.Count == view.Members.Count + AbsentLimit)
        {
            Show([.. postings.Values], postings);
        }

        return view.Contains(member) || postings.Count < view.Members.Count + AbsentLimit;
    }

    private async Task FollowViewAsync()
    {
        using ViewWatcher watcher = _all.Watch();
        while (await watcher.NextAsync(CancellationToken.None).ConfigureAwait(false) is not null)
        {
            lock (_lock)
            {
                Show([.. _postings!.Values], _postings);
            }
        }
    }

    /// <summary>Brings the copy and the views in line with some postings.</summary>
    /// <returns>The number that are new in the copy.</returns>
    private int Show(List<Posting> shown, Dictionary<NodeId, Posting> postings)
    {
        TimeProvider time = context.Options.TimeProvider;
        GroupView view = _all.View;
        List<ValueEntry> entries = [];
        List<MemberTags> changes = [];
        foreach (Posting posting in shown)
        {
            if (view.Find(posting.Entry.Writer) is { } member)
            {
                posting.AbsentSince = null;
                if (copy.Find(posting.Entry.Key) != posting.Entry)
                {
                    entries.Add(posting.Entry);
                }

                if (member.Tags != posting.Tags)
                {
                    changes.Add(new MemberTags(member.Id, posting.Tags));
                }
            }
            else if (posting.AbsentSince is not { } since)
            {
                posting.AbsentSince = time.GetTimestamp();
                copy.RemoveTags(posting.Entry.Key);
            }
            else if (time.GetElapsedTime(since) > s_absenceLimit)
            {
                postings.Remove(posting.Entry.Writer);
            }
        }

        if (changes.Count > 0)
        {
            // Posted under the lock, so that older tags cannot overtake newer ones, and so read on another thread.
            context.Runtime.Post(new SetTags(changes), ReadTime.Soon);
        }

        return copy.Merge(entries).Taken;
    }

    private sealed class Posting(ValueEntry entry, IReadOnlyDictionary<string, string> tags)
    {
        public ValueEntry Entry => entry;

        public IReadOnlyDictionary<string, string> Tags => tags;

        /// <summary>Gets or sets the timestamp since which the member is not in view; null while it is.</summary>
        public long? AbsentSince { get; set; }
    }
}
