namespace NodeGroups.Routing;

/// <summary>What an instance may spend on routing.</summary>
/// <param name="StreamBytes">The memory for the heads and the received data of forwarded requests.</param>
/// <param name="Keys">The number of keys that it may hold or be requesting.</param>
internal sealed record RoutingLimits(long StreamBytes, int Keys = 100_000)
{
    public static RoutingLimits CreateDefault() => new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 8);
}
