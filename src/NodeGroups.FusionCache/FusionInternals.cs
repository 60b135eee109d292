using System.Runtime.CompilerServices;
using Microsoft.Extensions.Caching.Memory;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Internals;
using ZiggyCreatures.Caching.Fusion.Locking;

namespace NodeGroups.Caching;

/// <summary>
/// Gives the backplane access to non-public fields and methods of FusionCache, through <c>UnsafeAccessor</c>.
/// </summary>
/// <remarks>The public API does not give a backplane its cache. Nor can it invalidate only memory: after a <c>Clear</c>
/// message, reads delete older L2 entries too. <see cref="CacheMemory.Find"/> tries each accessor first, so an
/// incompatible FusionCache version causes a warning and loses no entry.</remarks>
internal static class FusionInternals
{
    public const string EntryType = Namespace + "IFusionCacheEntry" + Assembly;

    private const string Namespace = "ZiggyCreatures.Caching.Fusion.Internals.";
    private const string Assembly = ", ZiggyCreatures.FusionCache";
    private const string BackplaneAccessor = Namespace + "Backplane.BackplaneAccessor" + Assembly;
    private const string MemoryAccessor = Namespace + "Memory.MemoryCacheAccessor" + Assembly;

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_cache")]
    public static extern ref FusionCache CacheOf([UnsafeAccessorType(BackplaneAccessor)] object subscriber);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_options")]
    public static extern ref FusionCacheOptions OptionsOf(FusionCache cache);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_memoryLocker")]
    public static extern ref IFusionCacheMemoryLocker LockerOf(FusionCache cache);

    public static ref IMemoryCache MemoryOf(FusionCache cache) => ref MemoryIn(MemoryAccessorOf(cache));

    /// <summary>The time of the last <c>Clear</c> without fail-safe; negative if it has to be looked up.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Field)]
    public static extern ref long ClearRemoveTimestamp(FusionCache cache);

    /// <summary>The time of the last <c>Clear</c> with fail-safe; negative if it has to be looked up.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Field)]
    public static extern ref long ClearExpireTimestamp(FusionCache cache);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Timestamp")]
    public static extern long StampOf([UnsafeAccessorType(EntryType)] object entry);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "GetValue")]
    public static extern T ValueOf<T>([UnsafeAccessorType(EntryType)] object entry);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Metadata")]
    public static extern FusionCacheEntryMetadata? MetadataOf([UnsafeAccessorType(EntryType)] object entry);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_LogicalExpirationTimestamp")]
    public static extern void SetExpiry([UnsafeAccessorType(EntryType)] object entry, long time);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_MemoryCacheAccessor")]
    [return: UnsafeAccessorType(MemoryAccessor)]
    private static extern object MemoryAccessorOf(FusionCache cache);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_cache")]
    private static extern ref IMemoryCache MemoryIn([UnsafeAccessorType(MemoryAccessor)] object accessor);
}
