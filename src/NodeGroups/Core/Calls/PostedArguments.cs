using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Keeps the arguments of an application's calls from piling up before the loop in a small heap.
/// Thread-safe.</summary>
/// <remarks>Each is a copy, and threads can make those faster than the loop turns them into frames, which alone have a
/// share of the heap. So after some bytes, the caller lets the loop catch up. That waits for no peer and no other
/// thread of the pool.</remarks>
/// <param name="limit">The bytes after which a caller does so.</param>
/// <param name="catchUp">Returns when the loop has processed all that was posted.</param>
internal sealed class PostedArguments(long limit, Action catchUp)
{
    /// <summary>The size up to which the limit of the loop's inbox is enough.</summary>
    private const int SmallBytes = 1024;

    private long _bytes;

    public void OnPosted(in OutgoingCall call)
    {
        // The library limits its own calls, and may make them on the loop, which cannot wait for itself.
        if (call.Payload.Length > SmallBytes && !ReservedNames.Contains(call.Method)
            && Interlocked.Add(ref _bytes, call.Payload.Length) >= limit)
        {
            catchUp();
            Volatile.Write(ref _bytes, 0);
        }
    }
}
