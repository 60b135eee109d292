using System.Collections.Concurrent;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Caching;

/// <summary>The application's cache, with the means to invalidate it on this instance alone. Thread-safe.</summary>
/// <remarks>Each invalidation is recorded first. A load then either sees it, or has stored its value before.</remarks>
internal sealed class InnerCache : IDisposable
{
    private readonly InnerServices _services;
    private readonly bool _ownsCache;

    /// <summary>Used only with a second level, whose entries HybridCache judges by the times of their tags.</summary>
    private readonly ConcurrentDictionary<string, TagTime> _tagTimes = new();
    private int _clearings;

    public InnerCache(ServiceDescriptor registration, IServiceProvider provider, object? key, CacheContext context)
    {
        _services = new InnerServices(provider, History, context, RefreshTagsAsync);
        object? given = registration.IsKeyedService
            ? registration.KeyedImplementationInstance
            : registration.ImplementationInstance;
        _ownsCache = given is null;
        Cache = (HybridCache)(given ?? _services.Create(registration, key));
    }

    public HybridCache Cache { get; }

    public InvalidationHistory History { get; } = new();

    public GuardedSecondLevel? SecondLevel => _services.SecondLevel;

    public ValueTask EvictAsync(string key)
    {
        History.RecordKey(key);
        return NoticeScope.RunAsync(time: null, () => Cache.RemoveAsync(key));
    }

    /// <summary>Applies the removal of a tag. Memory loses all that has the tag. Of the second level, only what is older
    /// than the removal becomes invalid, since the publisher may have set new values at once.</summary>
    public async ValueTask EvictTagAsync(string tag, long time)
    {
        History.RecordTag(tag);
        await RaiseTagTimeAsync(tag, time).ConfigureAwait(false);

        // A copy from the second level that has begun in between was still judged by the old time.
        History.RecordTag(tag);
    }

    /// <summary>Removes a tag on both levels, for the application.</summary>
    public ValueTask RemoveByTagAsync(string tag, long now, CancellationToken cancellationToken)
    {
        Load.RecordTagOfCaller(History, tag);
        if (SecondLevel is not null)
        {
            TagTime known = TimeOf(tag);
            lock (known)
            {
                known.Removed = Math.Max(known.Removed, now);
            }
        }

        return Cache.RemoveByTagAsync(tag, cancellationToken);
    }

    public ValueTask ClearMemoryAsync()
    {
        Interlocked.Increment(ref _clearings);
        History.RecordTag(InvalidationHistory.AllTag);

        // HybridCache would judge the second level by this tag, too. There, the record ends each entry in memory.
        return SecondLevel is not null
            ? ValueTask.CompletedTask
            : NoticeScope.RunAsync(time: null, () => Cache.RemoveByTagAsync(InvalidationHistory.AllTag));
    }

    public void Dispose()
    {
        if (_ownsCache)
        {
            (Cache as IDisposable)?.Dispose();
        }
    }

    /// <summary>HybridCache reads the time of a tag only once. After a clearing, a later removal may be missing.
    /// </summary>
    private async ValueTask RefreshTagsAsync(string[] tags, CancellationToken cancellationToken)
    {
        int clearings = Volatile.Read(ref _clearings);
        if (clearings == 0)
        {
            return;
        }

        foreach (string tag in tags.Append(InvalidationHistory.AllTag))
        {
            TagTime known = TimeOf(tag);
            if (known.RefreshedAfter < clearings)
            {
                if (await SecondLevel!.ReadTagTimeAsync(tag, cancellationToken).ConfigureAwait(false) is { } time)
                {
                    await RaiseTagTimeAsync(tag, time).ConfigureAwait(false);
                }

                known.RefreshedAfter = clearings;
            }
        }
    }

    /// <summary>HybridCache keeps the last time that it was given for a tag, so it must always get the highest.
    /// </summary>
    private ValueTask RaiseTagTimeAsync(string tag, long time)
    {
        TagTime known = SecondLevel is null ? new TagTime() : TimeOf(tag);
        lock (known)
        {
            known.Removed = Math.Max(known.Removed, time);
            return NoticeScope.RunAsync(known.Removed, () => Cache.RemoveByTagAsync(tag));
        }
    }

    private TagTime TimeOf(string tag) => _tagTimes.GetOrAdd(tag, static _ => new TagTime());

    private sealed class TagTime
    {
        public long Removed { get; set; }

        /// <summary>Gets or sets the number of clearings before the last look at the second level.</summary>
        public int RefreshedAfter { get; set; }
    }
}
