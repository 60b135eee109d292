using System.Buffers;

namespace NodeGroups.Caching;

/// <summary>Forwards a HybridCache entry from the L2 cache to a buffer writer, and copies its header so that its tags
/// can be read.</summary>
internal sealed class HeaderCapture(IBufferWriter<byte> destination) : IBufferWriter<byte>
{
    private const int FirstStepBytes = 256;

    private readonly ArrayBufferWriter<byte> _head = new();
    private Memory<byte> _offered;
    private bool _hasTags;

    public ReadOnlySpan<byte> Head => _head.WrittenSpan;

    public Memory<byte> GetMemory(int sizeHint = 0) => _offered = destination.GetMemory(sizeHint);

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public void Advance(int count)
    {
        for (ReadOnlySpan<byte> rest = _offered.Span[..count]; !_hasTags && !rest.IsEmpty;)
        {
            int step = Math.Min(rest.Length, Math.Max(FirstStepBytes, _head.WrittenCount));
            _head.Write(rest[..step]);
            rest = rest[step..];
            _hasTags = StoredFormat.ReadTags(Head) is not null;
        }

        destination.Advance(count);
    }
}
