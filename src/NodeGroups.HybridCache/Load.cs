using Microsoft.Extensions.Primitives;

namespace NodeGroups.Caching;

/// <summary>Where the value of a <see cref="Load"/> comes from.</summary>
internal enum LoadSource
{
    SecondLevel,
    Factory,

    /// <summary>The application's own <c>SetAsync</c>, which is always stored.</summary>
    Caller,
}

/// <summary>One value on its way into the cache. As a token, it later ends the value's life in memory when one of its
/// tags is invalidated.</summary>
/// <remarks>The inner cache tells its levels only the key. It fetches and stores a value in one asynchronous method, so
/// a callback that is not <c>async</c> can leave the rest in that method's context.</remarks>
/// <param name="history">The history of the cache.</param>
/// <param name="source">Where the value comes from.</param>
/// <param name="key">The value's key.</param>
/// <param name="number">The last invalidation that the value reflects.</param>
internal sealed class Load(InvalidationHistory history, LoadSource source, string key, long number) : IChangeToken
{
    private static readonly AsyncLocal<Load?> s_current = new();

    private readonly InvalidationHistory _history = history;
    private long _number = number;

    public LoadSource Source => source;

    public string Key => key;

    /// <summary>Gets or sets the value's tags; null if they are unknown.</summary>
    public string[]? Tags { get; set; }

    /// <summary>Gets the time of day at which a factory or a <c>SetAsync</c> has started.</summary>
    public long StartedAt { get; init; }

    public bool IsFactoryRunning { get; private set; }

    public bool IsOvertaken =>
        source != LoadSource.Caller && (_history.IsKeyInvalidatedSince(_number, key) || HasChanged);

    public bool HasChanged => _history.IsTagInvalidatedSince(Volatile.Read(ref _number), Tags);

    bool IChangeToken.ActiveChangeCallbacks => false;

    public static Load? CurrentOf(InvalidationHistory history) =>
        s_current.Value is { } load && load._history == history ? load : null;

    /// <summary>Records the removal of a tag. A factory that removes one of its own tags does not overtake itself, or its
    /// value would never be cached.</summary>
    public static void RecordTagOfCaller(InvalidationHistory history, string tag)
    {
        lock (history.Lock)
        {
            Load? caller = CurrentOf(history) is { IsFactoryRunning: true, IsOvertaken: false } load ? load : null;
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

    /// <returns>Whether an invalidation has overtaken the factory.</returns>
    public bool EndFactory()
    {
        lock (_history.Lock)
        {
            // The history may forget the key from now on, so the value has to count from here.
            bool isOvertaken = IsOvertaken;
            _number = isOvertaken ? _number : _history.Latest;
            IsFactoryRunning = false;
            _history.EndFactory(key);
            return isOvertaken;
        }
    }

    IDisposable IChangeToken.RegisterChangeCallback(Action<object?> callback, object? state) =>
        CancellationToken.None.Register(callback, state);
}
