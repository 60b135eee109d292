using System.Buffers;
using Microsoft.AspNetCore.Http;

namespace NodeGroups.Routing;

/// <summary>Copies what a client sends to the holder of its request.</summary>
internal static class Upload
{
    /// <summary>Copies until the source or the stream ends. Never throws.</summary>
    /// <param name="source">A request's body, or an upgraded connection.</param>
    /// <param name="hop">The request's stream.</param>
    /// <param name="length">The length that the client has announced; null for none.</param>
    public static async Task CopyAsync(Stream source, HopStream hop, long? length)
    {
        try
        {
            long copied = 0;
            while (await CopyPartAsync(source, hop).ConfigureAwait(false) is > 0 and int count)
            {
                copied += count;
            }

            // If middleware has taken some of the body, the holder must not mistake the rest for all of it.
            if (length is not null && copied != length)
            {
                hop.Abort();
            }

            hop.Post(FrameKind.End);
            hop.Flush();
        }
        catch (BadHttpRequestException exception)
        {
            hop.Post(FrameKind.BadBody, exception.StatusCode);
        }
        catch (Exception)
        {
            // The client is gone, or the stream has ended.
            hop.Abort();
        }
    }

    /// <remarks><c>CopyToAsync</c> would send each of Kestrel's blocks of 4 KB alone.</remarks>
    private static async ValueTask<int> CopyPartAsync(Stream source, HopStream hop)
    {
        // An empty read lets an idle connection wait without a buffer. A buffered body takes it for the end.
        if (!source.CanSeek)
        {
            _ = await source.ReadAsync(Memory<byte>.Empty, hop.Aborted).ConfigureAwait(false);
        }

        byte[] buffer = ArrayPool<byte>.Shared.Rent(HopStream.FrameBytes);
        int count = await source.ReadAsync(buffer.AsMemory(0, HopStream.FrameBytes), hop.Aborted).ConfigureAwait(false);
        await hop.WriteAsync(buffer.AsMemory(0, count), hop.Aborted).ConfigureAwait(false);
        ArrayPool<byte>.Shared.Return(buffer);
        return count;
    }
}
