namespace NodeGroups.Gossip;

/// <summary>The chunks of one payload that are here. Memory grows with what has arrived: an announcement alone takes
/// none.</summary>
internal sealed class ChunkStore
{
    /// <summary>Once one part in this many has arrived, memory for the whole payload is allocated.</summary>
    private const int Share = 4;

    private readonly LargeDescription _description;
    private readonly Dictionary<int, byte[]> _parts = [];
    private Memory<byte> _buffer;
    private long _received;

    /// <summary>Creates an empty store.</summary>
    public ChunkStore(LargeDescription description)
    {
        _description = description;
        Held = new ChunkMap(description.ChunkCount);
    }

    /// <summary>Creates the store of a payload that is published here.</summary>
    public ChunkStore(LargeDescription description, ReadOnlyMemory<byte> payload)
        : this(description)
    {
        Payload = payload;
        Held.Fill();
    }

    /// <summary>Gets which chunks are here.</summary>
    public ChunkMap Held { get; }

    /// <summary>Gets a value indicating whether at least a quarter of the payload has arrived.</summary>
    public bool IsGrown => !Payload.IsEmpty;

    /// <summary>Gets the payload; valid once every chunk is here.</summary>
    public ReadOnlyMemory<byte> Payload { get; private set; }

    /// <summary>Gets a chunk that is here.</summary>
    public ReadOnlyMemory<byte> this[int chunk] =>
        IsGrown ? Payload[_description.PlaceOf(chunk)] : _parts[chunk];

    /// <summary>Adds a chunk that was missing. If an allocation fails, the chunk is still missing.</summary>
    public void Add(int chunk, ReadOnlySpan<byte> bytes)
    {
        if (!IsGrown && (_received + bytes.Length) * Share >= _description.TotalBytes)
        {
            Payload = _buffer = GC.AllocateUninitializedArray<byte>(_description.TotalBytes);
            foreach ((int index, byte[] part) in _parts)
            {
                part.CopyTo(_buffer[_description.PlaceOf(index)]);
            }

            _parts.Clear();
        }

        if (IsGrown)
        {
            bytes.CopyTo(_buffer[_description.PlaceOf(chunk)].Span);
        }
        else
        {
            _parts.Add(chunk, bytes.ToArray());
        }

        Held.TryAdd(chunk);
        _received += bytes.Length;
    }
}
