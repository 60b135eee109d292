using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// Limits the bytes of large payloads that this node has requested, but not yet received, from all its sources in a
/// group (its parents in the trees that distribute the chunks).
/// </summary>
/// <remarks>
/// A small window leaves a long-distance link idle, and a large window makes membership probes wait behind chunks on a
/// slow link. So the size follows the delay of the replies (delay-based congestion control).
/// </remarks>
/// <param name="chunksPerPeer">The maximum number of outstanding chunks per peer.</param>
internal sealed class ChunkWindow(int chunksPerPeer)
{
    private const int SmallestBytes = 64 << 10;
    private const int FirstBytes = 256 << 10;
    private const int LargestBytes = 8 << 20;

    /// <summary>The limit per peer, which leaves space for other messages in the peer's send queue.</summary>
    private const int BytesPerPeer = 1 << 20;

    /// <summary>A request and its reply each wait once in the thread pool's queue.</summary>
    private const int OwnDelaysPerReply = 2;

    private readonly DelayBasedWindow _window = new(SmallestBytes, FirstBytes, LargestBytes);

    /// <summary>Gets how many chunks may be requested from one peer.</summary>
    public int Chunks { get; private set; } = 1;

    /// <summary>Divides the window among the parents of the payload that is being fetched.</summary>
    public void Divide(int parents, int chunkBytes) =>
        Chunks = Math.Clamp(Math.Min(BytesPerPeer, _window.Bytes / parents) / chunkBytes, 1, chunksPerPeer);

    /// <summary>
    /// Records the time from a request to its chunk. Time spent waiting in this process is excluded: it does not
    /// indicate a queue on a link, and a starved node needs a larger window to keep up.
    /// </summary>
    public void OnReply(int bytes, TimeSpan delay, TimeSpan ownDelay) => _window.OnReply(bytes, delay, excused: OwnDelaysPerReply * ownDelay);
}
