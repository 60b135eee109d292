using System.Buffers;

namespace NodeGroups.Caching;

/// <summary>Passes an entry on to a writer, and keeps a copy of its first bytes, up to the end of its tags.</summary>
internal sealed class HeadTap(IBufferWriter<byte> destination) : IBufferWriter<byte>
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
