namespace NodeGroups.Gossip;

/// <summary>
/// Stores the chunks of one large payload that this node has. Memory is allocated only as chunks arrive, so an
/// announcement alone cannot cause a large allocation.
/// </summary>
internal sealed class ChunkStore
{
    /// <summary>The buffer for the whole payload is allocated once 1/<see cref="Share"/> of it has arrived.</summary>
    private const int Share = 4;

    private readonly LargeDescription _description;
    private readonly Dictionary<int, byte[]> _parts = [];
    private Memory<byte> _buffer;
    private long _received;

    public ChunkStore(LargeDescription description)
    {
        _description = description;
        Held = new ChunkMap(description.ChunkCount);
    }

    /// <summary>Creates the store of a payload that this node publishes.</summary>
    public ChunkStore(LargeDescription description, ReadOnlyMemory<byte> payload)
        : this(description)
    {
        Payload = payload;
        Held.Fill();
    }

    /// <summary>Gets the set of stored chunks.</summary>
    public ChunkMap Held { get; }

    /// <summary>
    /// Gets a value indicating whether the whole buffer is allocated, because a quarter of the payload has arrived.
    /// </summary>
    public bool HasFullBuffer => !Payload.IsEmpty;

    /// <summary>Gets the payload, which is valid once every chunk has arrived.</summary>
    public ReadOnlyMemory<byte> Payload { get; private set; }

    /// <summary>Gets a stored chunk.</summary>
    public ReadOnlyMemory<byte> this[int chunk] =>
        HasFullBuffer ? Payload[_description.RangeOf(chunk)] : _parts[chunk];

    /// <summary>Adds a chunk that was missing. If an allocation fails, the chunk is still missing.</summary>
    public void Add(int chunk, ReadOnlySpan<byte> bytes)
    {
        if (!HasFullBuffer && (_received + bytes.Length) * Share >= _description.TotalBytes)
        {
            Payload = _buffer = GC.AllocateUninitializedArray<byte>(_description.TotalBytes);
            foreach ((int index, byte[] part) in _parts)
            {
                part.CopyTo(_buffer[_description.RangeOf(index)]);
            }

            _parts.Clear();
        }

        if (HasFullBuffer)
        {
            bytes.CopyTo(_buffer[_description.RangeOf(chunk)].Span);
        }
        else
        {
            _parts.Add(chunk, bytes.ToArray());
        }

        Held.TryAdd(chunk);
        _received += bytes.Length;
    }
}
