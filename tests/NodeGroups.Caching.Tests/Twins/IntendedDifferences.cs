using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.NullObjects;

namespace NodeGroups.Caching.Tests;

/// <summary>All in which an application with our line differs from one instance without it, as docs/reference/integrations.md lists
/// it. Each member makes the twin without our line do the same by hand, so all else must agree exactly.</summary>
internal static class IntendedDifferences
{
    /// <summary>A value that is not in a second level exists only on the instance that has stored it, since notices
    /// carry no values, and it is gone after a doubt. So only such a script asks any instance for any key.</summary>
    public static bool SharesAllValues(Layout layout) => layout == Layout.BothLevels;

    /// <summary>The value of a factory that a change has overtaken is not kept, since it is probably outdated.
    /// HybridCache stores nothing if a factory throws.</summary>
    public static T EndHybridFactory<T>(Twin twin, bool isOvertaken, T value) =>
        isOvertaken && !twin.HasOurLine ? throw new UnstoredValueException(Twin.Describe(value)) : value;

    /// <summary>FusionCache has stored such a value by then, so it is expired.</summary>
    public static ValueTask EndOvertakenFusionFillAsync(Twin twin, IFusionCache cache, string key) =>
        twin.HasOurLine ? ValueTask.CompletedTask : cache.ExpireAsync(key);

    /// <summary>HybridCache's copy from the second level obeys the entry's tags even if the reader has named none.
    /// Otherwise a tag would reach only the instance that has stored the entry.</summary>
    public static string[]? TagsOfLookUp(Twin twin, string[] tags) => twin.HasOurLine ? null : tags;

    /// <summary>FusionCache itself acts differently with any backplane: it no longer looks for a <c>Clear</c> in the
    /// second level, and writes there although <c>SkipDistributedCacheRead</c> is set.</summary>
    public static IFusionCacheBuilder WithoutOurLine(IFusionCacheBuilder builder) =>
        builder.WithBackplane(new NullBackplane());
}

/// <summary>Carries the description of a value past a cache.</summary>
internal sealed class UnstoredValueException(string value) : Exception(value);
