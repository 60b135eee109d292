namespace NodeGroups.SessionApp;

/// <summary>Does what a request does that loads too much.</summary>
internal static class Heap
{
    private const long HighestLimit = 1L << 30;
    private const int ArrayBytes = 1 << 20;

    /// <summary>The runtime ends a process that has no room even for an exception, whatever its cache is.</summary>
    private const int SpareArrays = 2;

    /// <summary>Fills the heap nearly up to its limit, starts the response, and keeps the heap so for a while.</summary>
    /// <exception cref="InvalidOperationException">The heap has no low limit, so this would fill the machine.</exception>
    public static async Task ExhaustAsync(HttpResponse response, int milliseconds)
    {
        if (GC.GetGCMemoryInfo().TotalAvailableMemoryBytes > HighestLimit)
        {
            throw new InvalidOperationException("Set DOTNET_GCHeapHardLimit to at most 1 GiB.");
        }

        List<byte[]> kept = new((int)(HighestLimit / ArrayBytes));
        try
        {
            while (true)
            {
                kept.Add(new byte[ArrayBytes]);
            }
        }
        catch (OutOfMemoryException)
        {
            kept.RemoveRange(0, SpareArrays);
        }

        await response.Body.FlushAsync();
        await Task.Delay(milliseconds);
        kept.Clear();
    }
}
