namespace NodeGroups.Runtime;

/// <summary>One handler's queue of waiting invocations, and its count of running invocations. Each handler has one
/// queue for ordinary calls and one for nested calls, which are made from inside a handler. See
/// <see cref="HandlerSlots"/>.</summary>
/// <param name="isNested">Whether handlers made the calls.</param>
internal sealed class HandlerQueue(bool isNested)
{
    public bool IsNested { get; } = isNested;

    /// <summary>The number of invocations that have a slot.</summary>
    public int Running { get; set; }

    /// <summary>The invocations that wait for a slot, in order.</summary>
    public LinkedList<Invocation> Waiting { get; } = [];

    /// <summary>The size of their arguments.</summary>
    public long WaitingBytes { get; set; }
}
