namespace NodeGroups.Caching;

/// <summary>An ambient scope that marks a HybridCache call as a local invalidation, so that its writes to the L2 cache
/// are discarded. HybridCache has no API to remove a key or tag on one instance only.</summary>
internal sealed class LocalInvalidationScope
{
    private static readonly AsyncLocal<LocalInvalidationScope?> s_current = new();

    /// <summary>Tasks that the call started inherit the scope, but must not be affected once the call has
    /// ended.</summary>
    private volatile bool _hasEnded;

    public static LocalInvalidationScope? Current => s_current.Value is { _hasEnded: false } scope ? scope : null;

    /// <summary>Gets the time at which the application has removed a tag; null for a key, and for a clearing.</summary>
    public long? Time { get; private init; }

    public static async ValueTask RunAsync(long? time, Func<ValueTask> call)
    {
        LocalInvalidationScope scope = s_current.Value = new LocalInvalidationScope { Time = time };
        try
        {
            await call().ConfigureAwait(false);
        }
        finally
        {
            scope._hasEnded = true;
        }
    }
}
