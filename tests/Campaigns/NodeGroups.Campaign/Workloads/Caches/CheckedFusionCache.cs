using NodeGroups.Caching;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Backplane;

namespace NodeGroups.Campaign;

/// <summary>The package's backplane under a stand-in for FusionCache, which reads the system's clock. Like that, it
/// stamps an entry with the start of its factory, and keeps the last time that it was given for a tag.</summary>
internal sealed class CheckedFusionCache : ICheckedCache, IDisposable
{
    private const string TagPrefix = FusionCacheInternalStrings.DefaultTagCacheKeyPrefix;
    private const string ClearTag = FusionCacheInternalStrings.DefaultClearRemoveTag;

    private static readonly FusionCacheEntryOptions s_options = new();

    private readonly Dictionary<string, (long Value, string Tag, long Stamp)> _entries = [];
    private readonly Dictionary<string, long> _tags = [];
    private readonly NodeGroupsBackplane _backplane;
    private readonly Referee _referee;
    private readonly string _id;

    public CheckedFusionCache(IServiceProvider services, Referee referee, NodeGroupsBackplaneOptions options)
    {
        (_referee, _id) = (referee, $"{referee.NextNumber()}");
        _backplane = new NodeGroupsBackplane(
            CacheContext.Create(services, "campaign", "The campaign"), options, null, new NumberClock(referee));
        _backplane.Subscribe(new BackplaneSubscriptionOptions("campaign", _id, "campaign", null, Receive, null, null));
    }

    public long? Peek(string key) =>
        _entries.TryGetValue(key, out (long Value, string Tag, long Stamp) entry)
        && entry.Stamp > Math.Max(_tags.GetValueOrDefault(entry.Tag), _tags.GetValueOrDefault(ClearTag))
            ? entry.Value
            : null;

    public async Task FillAsync(string key, string tag, Func<Task<long>> factory)
    {
        long stamp = _referee.NextNumber();
        _entries[key] = (await factory(), tag, stamp);
        await PublishAsync(BackplaneMessage.CreateForEntrySet(_id, key, stamp));
    }

    public Task SetAsync(string key, string tag, long value) => FillAsync(key, tag, () => Task.FromResult(value));

    public Task RemoveAsync(string key)
    {
        _entries.Remove(key);
        return PublishAsync(BackplaneMessage.CreateForEntryRemove(_id, key, _referee.NextNumber()));
    }

    public Task RemoveByTagAsync(string tag) =>
        PublishAsync(BackplaneMessage.CreateForEntrySet(_id, TagPrefix + tag, _tags[tag] = _referee.NextNumber()));

    public Task ClearAsync() => RemoveByTagAsync(ClearTag);

    public void Dispose() => _backplane.Unsubscribe();

    private Task PublishAsync(BackplaneMessage message) => _backplane.PublishAsync(message, s_options).AsTask();

    private void Receive(BackplaneMessage message)
    {
        string key = message.CacheKey!;
        if (key.StartsWith(TagPrefix, StringComparison.Ordinal))
        {
            _tags[key[TagPrefix.Length..]] = message.Timestamp;
        }
        else if (message.Action == BackplaneMessageAction.EntryRemove
            || _entries.GetValueOrDefault(key).Stamp < message.Timestamp)
        {
            _entries.Remove(key);
        }
    }

    /// <summary>A clock that all instances share, and that never shows a time twice.</summary>
    private sealed class NumberClock(Referee referee) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => new(referee.NextNumber(), TimeSpan.Zero);
    }
}
