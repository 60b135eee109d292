namespace NodeGroups.Fuzzing;

/// <summary>A connection whose other end has sent some bytes, and ignores all answers.</summary>
internal sealed class InputStream(byte[] received) : MemoryStream(received, writable: false)
{
    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        default;
}
