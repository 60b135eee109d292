using System.Buffers;

namespace NodeGroups.Tests;

/// <summary>A payload that throws <see cref="OutOfMemoryException"/> on one access. Code that copies a payload
/// allocates at the same place, so this stands for the failure of that allocation.</summary>
/// <param name="bytes">The payload.</param>
/// <param name="failingAccess">The number of the access that fails, from 1.</param>
internal sealed class FailingPayload(byte[] bytes, int failingAccess = 1) : MemoryManager<byte>
{
    private int _accesses;

    public override Memory<byte> Memory => CreateMemory(bytes.Length);

    public bool HasFailed => _accesses >= failingAccess;

    /// <summary>Gets whether the payload is a part of a frame, so that a node must copy it to keep it.</summary>
    public bool IsBorrowed { get; init; }

    public override Span<byte> GetSpan() => ++_accesses == failingAccess ? throw NoMemory.Create() : bytes;

    public override MemoryHandle Pin(int elementIndex = 0) => throw new NotSupportedException();

    public override void Unpin() => throw new NotSupportedException();

    protected override bool TryGetArray(out ArraySegment<byte> segment)
    {
        segment = bytes;
        return !IsBorrowed;
    }

    protected override void Dispose(bool disposing)
    {
    }
}
