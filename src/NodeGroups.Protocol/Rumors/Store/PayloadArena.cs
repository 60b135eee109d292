using System.Runtime.InteropServices;
using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>An arena of reusable memory blocks that holds the payloads of a group's retained rumors: the small ones,
/// and larger ones once the store is full.</summary>
/// <remarks>Without it, a stream would allocate thousands of arrays a second that live too long to be collected
/// cheaply. Only the store may see this memory: receivers get copies.</remarks>
internal sealed class PayloadArena
{
    /// <summary>The largest payload that shares a block with others.</summary>
    public const int PayloadLimit = ProtocolLimits.RunPayloadBytes;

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

        block = GetSharedBlock(payload.Length);
        Memory<byte> copy = block.Take(payload.Length);
        payload.CopyTo(copy.Span);
        return copy;
    }

    /// <summary>Copies as many payloads of a <see cref="RumorRun"/> as fit a block, in the form that a
    /// <see cref="StoredRun"/> has.</summary>
    /// <param name="payloads">The payloads; afterwards those that were not copied.</param>
    /// <param name="count">The most payloads; afterwards how many were copied, at least one.</param>
    /// <param name="bytesLimit">The most bytes, unless the first payload has more.</param>
    /// <param name="block">Must be released when the copy is not used any more.</param>
    public ReadOnlyMemory<byte> Add(ref ReadOnlySpan<byte> payloads, ref int count, long bytesLimit, out Block block)
    {
        ReadOnlySpan<byte> rest = payloads;
        ReadOnlySpan<byte> first = RumorRun.Cut(ref rest);
        ReadOnlySpan<byte> afterFirst = rest;
        block = GetSharedBlock(first.Length);
        int space = (int)Math.Min(block.Bytes.Length - block.Used, bytesLimit);
        Span<ushort> ends = stackalloc ushort[count];
        ends[0] = (ushort)(payloads.Length - rest.Length);
        for (count = 1; count < ends.Length; count++)
        {
            _ = RumorRun.Cut(ref rest);
            int end = payloads.Length - rest.Length;
            if (end + ((count + 1) * StoredRun.EndBytes) > space)
            {
                break;
            }

            ends[count] = (ushort)end;
        }

        if (count == 1)
        {
            payloads = afterFirst;
            return Add(first, out block);
        }

        int bytes = ends[count - 1];
        Memory<byte> copy = block.Take(bytes + (count * StoredRun.EndBytes));
        payloads[..bytes].CopyTo(copy.Span);
        MemoryMarshal.AsBytes(ends[..count]).CopyTo(copy.Span[bytes..]);
        payloads = payloads[bytes..];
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

        block.Copies--;
        if (block != _current)
        {
            FreeIfUnused(block);
        }
    }

    /// <summary>Gets the current shared block, or a new one if the bytes do not fit.</summary>
    private Block GetSharedBlock(int bytes)
    {
        if (_current is null || _current.Bytes.Length - _current.Used < bytes)
        {
            int size = Math.Clamp(2 * (_current?.Bytes.Length ?? 0), FirstBlock, LargestBlock);
            size = Math.Max(size, bytes);
            Block? former = _current;
            _current = _free.TryPop(out Block? free) ? free : new Block(GC.AllocateUninitializedArray<byte>(size));
            FreeIfUnused(former);
        }

        return _current;
    }

    /// <summary>Gets a block for one payload, at most a quarter larger than the payload.</summary>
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
        if (block is { Copies: 0, Bytes.Length: LargestBlock } && _free.Count < FreeLimit)
        {
            block.Used = 0;
            _free.Push(block);
        }
    }

    /// <summary>An array that holds consecutive payloads.</summary>
    public sealed class Block(byte[] bytes)
    {
        public byte[] Bytes { get; } = bytes;

        /// <summary>Gets a value indicating whether it is for one larger payload.</summary>
        public bool IsSingle { get; init; }

        /// <summary>Gets or sets the number of allocated bytes.</summary>
        public int Used { get; set; }

        /// <summary>Gets or sets the number of copies that are still used.</summary>
        public int Copies { get; set; }

        /// <summary>Allocates the next bytes for a copy.</summary>
        public Memory<byte> Take(int count)
        {
            (Used, Copies) = (Used + count, Copies + 1);
            return Bytes.AsMemory(Used - count, count);
        }
    }
}
