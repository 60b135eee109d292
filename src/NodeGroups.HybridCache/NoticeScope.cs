namespace NodeGroups.Caching;

/// <summary>Marks a call of the inner cache as ours, so that its second level discards the writes. HybridCache has no
/// call that removes a key or a tag from one instance alone.</summary>
internal sealed class NoticeScope
{
    private static readonly AsyncLocal<NoticeScope?> s_current = new();

    /// <summary>Tasks that the call has started inherit the scope, but are the application's.</summary>
    private volatile bool _hasEnded;

    public static NoticeScope? Current => s_current.Value is { _hasEnded: false } scope ? scope : null;

    /// <summary>Gets the time at which the application has removed a tag; null for a key, and for a clearing.</summary>
    public long? Time { get; private init; }

    public static async ValueTask RunAsync(long? time, Func<ValueTask> call)
    {
        NoticeScope scope = s_current.Value = new NoticeScope { Time = time };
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
