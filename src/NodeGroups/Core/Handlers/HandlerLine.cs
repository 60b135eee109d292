namespace NodeGroups.Runtime;

/// <summary>The invocations of a handler, by applications or by other handlers. See
/// <see cref="HandlerPlaces"/>.</summary>
/// <param name="isNested">Whether handlers made the calls.</param>
internal sealed class HandlerLine(bool isNested)
{
    public bool IsNested { get; } = isNested;

    /// <summary>The number of invocations that have a place.</summary>
    public int Running { get; set; }

    /// <summary>The invocations that wait for a place, in order.</summary>
    public LinkedList<Invocation> Waiting { get; } = [];

    /// <summary>The size of their arguments.</summary>
    public long WaitingBytes { get; set; }
}
