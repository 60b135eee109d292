using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Applies back-pressure to an application's calls, so that their serialized arguments cannot fill a small
/// heap while they wait for the node's loop. Thread-safe.</summary>
/// <remarks>Threads can serialize arguments faster than the loop turns them into frames, and the loop's queue limits
/// only their number. So this class adds up their sizes, and blocks the caller at the limit until the loop has caught
/// up. That wait depends on no peer and no other pool thread.</remarks>
/// <param name="limit">The bytes of arguments that may be posted between two waits.</param>
/// <param name="catchUp">Returns when the loop has processed all that was posted.</param>
internal sealed class ArgumentBackpressure(long limit, Action catchUp)
{
    /// <summary>The argument size up to which the limit of the loop's inbox is sufficient.</summary>
    private const int SmallBytes = 1024;

    private long _bytes;

    /// <summary>Counts a call with the memory of its trace's headers.</summary>
    public void OnPosted(in OutgoingCall call, int headerBytes = 0)
    {
        int bytes = call.Payload.Length + headerBytes;

        // The library limits its own calls, and may make them on the loop, which cannot wait for itself.
        if (bytes > SmallBytes && !ReservedNames.Contains(call.Method)
            && Interlocked.Add(ref _bytes, bytes) >= limit)
        {
            catchUp();
            Volatile.Write(ref _bytes, 0);
        }
    }
}
