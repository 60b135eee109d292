using Microsoft.Extensions.Primitives;

namespace NodeGroups.Caching;

/// <summary>Where a value that is being stored in HybridCache comes from.</summary>
internal enum LoadSource
{
    L2Cache,
    Factory,

    /// <summary>The application's own <c>SetAsync</c>, which is always stored.</summary>
    Caller,
}

/// <summary>Tracks one value while it is loaded into HybridCache, to detect a concurrent invalidation. As a change
/// token, it later expires the value in memory when one of its tags is invalidated.</summary>
/// <remarks>
/// HybridCache passes only the key to its memory and L2 caches, so this object travels in an <c>AsyncLocal</c>. The
/// callback that sets it must not be <c>async</c>. Otherwise the <c>AsyncLocal</c> would be reset when the callback
/// returns, before HybridCache stores the value.
/// </remarks>
internal sealed class Load(InvalidationHistory history, LoadSource source, string key, long number) : IChangeToken
{
    private static readonly AsyncLocal<Load?> s_current = new();

    private readonly InvalidationHistory _history = history;
    private long _number = number;

    public LoadSource Source => source;

    public string Key => key;

    /// <summary>Gets or sets the value's tags; null if they are unknown.</summary>
    public string[]? Tags { get; set; }

    /// <summary>Gets when the factory or <c>SetAsync</c> started, in UTC ticks.</summary>
    public long StartedAt { get; init; }

    public bool IsFactoryRunning { get; private set; }

    public bool IsStale =>
        source != LoadSource.Caller && (_history.IsKeyInvalidatedSince(_number, key) || HasChanged);

    public bool HasChanged => _history.IsTagInvalidatedSince(Volatile.Read(ref _number), Tags);

    bool IChangeToken.ActiveChangeCallbacks => false;

    public static Load? CurrentOf(InvalidationHistory history) =>
        s_current.Value is { } load && load._history == history ? load : null;

    /// <summary>Records the removal of a tag. A factory that removes one of its own tags does not invalidate itself, or
    /// its value would never be cached.</summary>
    public static void RecordTagOfCaller(InvalidationHistory history, string tag)
    {
        lock (history.Lock)
        {
            Load? caller = CurrentOf(history) is { IsFactoryRunning: true, IsStale: false } load ? load : null;
            history.RecordTag(tag);
            caller?._number = history.Latest;
        }
    }

    public Load MakeCurrent() => s_current.Value = this;

    public void BeginFactory()
    {
        _history.BeginFactory(key);
        IsFactoryRunning = true;
    }

    /// <returns>Whether the value was invalidated while the factory ran.</returns>
    public bool EndFactory()
    {
        lock (_history.Lock)
        {
            // The history may forget the key from now on, so later checks must start at the latest number.
            bool isStale = IsStale;
            _number = isStale ? _number : _history.Latest;
            IsFactoryRunning = false;
            _history.EndFactory(key);
            return isStale;
        }
    }

    IDisposable IChangeToken.RegisterChangeCallback(Action<object?> callback, object? state) =>
        CancellationToken.None.Register(callback, state);
}
