using NodeGroups.Runtime;

namespace NodeGroups.Values;

/// <summary>The tags of this node. It announces changes at most once a second, because each makes a new view on every
/// member. Thread-safe.</summary>
internal sealed class OwnTags(NodeContext context, GroupValues all, bool hasStore)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private SortedDictionary<string, string> _tags = new(context.Options.Tags, StringComparer.Ordinal);
    private ValueEntry? _announced;
    private bool _isPausing;
    private bool _isDue;

    /// <summary>Shows the tags of the options in this node's views.</summary>
    public void Show()
    {
        lock (_lock)
        {
            Post();
        }
    }

    /// <summary>Sends the tags to the members, after the node has joined.</summary>
    public void Announce()
    {
        if (Volatile.Read(ref _announced) is { } entry)
        {
            _ = all.Introduction.IntroduceAsync(entry);
        }
    }

    /// <inheritdoc cref="INode.SetTag"/>
    public void Set(string name, string? value)
    {
        ArgumentNullException.ThrowIfNull(name);
        context.ThrowIfStopping();
        lock (_lock)
        {
            SortedDictionary<string, string> changed = new(_tags, StringComparer.Ordinal);
            if (value is null)
            {
                changed.Remove(name);
            }
            else
            {
                changed[name] = value;
            }

            if (TagRules.FindProblem(name) is { } wrongName)
            {
                throw new ArgumentException(wrongName, nameof(name));
            }

            if (TagRules.FindProblem(changed) is { } problem)
            {
                throw new ArgumentException(problem, nameof(value));
            }

            if (_tags.GetValueOrDefault(name) == value)
            {
                return;
            }

            (_tags, _isDue) = (changed, true);
            if (_isPausing)
            {
                return;
            }

            _isPausing = true;
        }

        _ = Background.Run(AnnounceChangesAsync);
    }

    private async Task AnnounceChangesAsync()
    {
        while (TakeChange())
        {
            all.Gossip.Send(Volatile.Read(ref _announced)!);
            await Task.Delay(s_interval, context.Options.TimeProvider, context.Runtime.Stopped).ConfigureAwait(false);
        }
    }

    private bool TakeChange()
    {
        lock (_lock)
        {
            (_isPausing, _isDue) = (_isDue, false);
            if (_isPausing)
            {
                Post();
            }

            return _isPausing;
        }
    }

    private void Post()
    {
        IEnumerable<KeyValuePair<string, string>> tags = hasStore ? _tags.Append(new(TagRules.Stores, "true")) : _tags;

        // Only this node writes the key, so a count orders its writes.
        EntryKey key = new(EntryKey.TagsMap, context.Id.ToString());
        _announced = new ValueEntry(key, (_announced?.Stamp ?? 0) + 1, context.Id, TagFormat.Write(tags));
        all.Tags!.Merge([_announced]);
    }
}
