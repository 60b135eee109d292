namespace NodeGroups.Gossip;

/// <summary>The memory of retained payloads, which is used again and again.</summary>
/// <remarks>Otherwise a stream would leave thousands of arrays a second that have lived too long to be collected
/// cheaply. Only the store may see this memory: receivers get copies.</remarks>
internal sealed class RetainedBytes
{
    /// <summary>The largest payload that shares a block with others.</summary>
    public const int PayloadLimit = Protocol.ProtocolLimits.RunPayloadBytes;

    private const int FirstBlock = 1024;
    private const int LargestBlock = 32_768;
    private const int FreeLimit = 8;
    private readonly Stack<Block> _free = new();
    private readonly List<Block> _freeSingles = [];
    private Block? _current;

    /// <summary>Copies a payload.</summary>
    /// <param name="payload">The payload.</param>
    /// <param name="block">Must be released when the copy is not used any more.</param>
    public ReadOnlyMemory<byte> Add(ReadOnlySpan<byte> payload, out Block block)
    {
        if (payload.Length > PayloadLimit)
        {
            block = TakeSingle(payload.Length);
            payload.CopyTo(block.Bytes);
            return block.Bytes.AsMemory(0, payload.Length);
        }

        if (_current is null || _current.Bytes.Length - _current.Used < payload.Length)
        {
            int size = Math.Clamp(2 * (_current?.Bytes.Length ?? 0), FirstBlock, LargestBlock);
            size = Math.Max(size, payload.Length);
            Block? former = _current;
            _current = _free.TryPop(out Block? free) ? free : new Block(GC.AllocateUninitializedArray<byte>(size));
            FreeIfUnused(former);
        }

        block = _current;
        Memory<byte> copy = block.Bytes.AsMemory(block.Used, payload.Length);
        payload.CopyTo(copy.Span);
        block.Used += payload.Length;
        block.Payloads++;
        return copy;
    }

    /// <summary>Releases one copy.</summary>
    public void Release(Block block)
    {
        if (block.IsSingle)
        {
            _freeSingles.RemoveRange(0, _freeSingles.Count / FreeLimit);
            _freeSingles.Add(block);
            return;
        }

        block.Payloads--;
        if (block != _current)
        {
            FreeIfUnused(block);
        }
    }

    /// <summary>Gets a block for one payload, at most a quarter larger than that.</summary>
    private Block TakeSingle(int bytes)
    {
        foreach (Block free in _freeSingles)
        {
            if (free.Bytes.Length >= bytes && free.Bytes.Length - bytes <= bytes / 4)
            {
                _freeSingles.Remove(free);
                return free;
            }
        }

        return new Block(GC.AllocateUninitializedArray<byte>(bytes)) { IsSingle = true };
    }

    private void FreeIfUnused(Block? block)
    {
        if (block is { Payloads: 0, Bytes.Length: LargestBlock } && _free.Count < FreeLimit)
        {
            block.Used = 0;
            _free.Push(block);
        }
    }

    /// <summary>An array with payloads one after the other.</summary>
    public sealed class Block(byte[] bytes)
    {
        /// <summary>Gets the memory.</summary>
        public byte[] Bytes { get; } = bytes;

        /// <summary>Gets a value indicating whether it is for one larger payload.</summary>
        public bool IsSingle { get; init; }

        /// <summary>Gets or sets how much of it has been given away.</summary>
        public int Used { get; set; }

        /// <summary>Gets or sets the number of payloads that are still used.</summary>
        public int Payloads { get; set; }
    }
}
