using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>How many bytes of chunks this node may await from all parents together. The size follows the delay of the
/// answers, so that a distant link stays full, and probes do not wait long behind chunks on a slow one.</summary>
/// <param name="chunksPerPeer">The most chunks from one peer.</param>
internal sealed class ChunkWindow(int chunksPerPeer)
{
    private const int SmallestBytes = 64 << 10;
    private const int FirstBytes = 256 << 10;
    private const int LargestBytes = 8 << 20;

    /// <summary>A peer's other messages need room in its send queue, too.</summary>
    private const int BytesPerPeer = 1 << 20;

    /// <summary>A request and its answer each pass the pool's queue.</summary>
    private const int OwnDelaysPerAnswer = 2;

    private readonly DelayWindow _window = new(SmallestBytes, FirstBytes, LargestBytes);

    /// <summary>Gets how many chunks may be requested from one peer.</summary>
    public int Chunks { get; private set; } = 1;

    /// <summary>Divides the window among the parents of the payload that is being fetched.</summary>
    public void Divide(int parents, int chunkBytes) =>
        Chunks = Math.Clamp(Math.Min(BytesPerPeer, _window.Bytes / parents) / chunkBytes, 1, chunksPerPeer);

    /// <summary>Records how long a chunk has been under way. What it has waited in this process shows no queue on a link, and a
    /// starved node needs a larger window to keep up.</summary>
    public void OnAnswer(int bytes, TimeSpan delay, TimeSpan ownDelay) => _window.OnAnswer(bytes, delay, excused: OwnDelaysPerAnswer * ownDelay);
}
