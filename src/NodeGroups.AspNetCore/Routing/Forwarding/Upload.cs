using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace NodeGroups.Routing;

/// <summary>Copies what a client sends to the holder of its request.</summary>
internal static class Upload
{
    /// <summary>Returns whether middleware has decompressed the body and then buffered it. The holder gets that buffer,
    /// and must not decompress it again.</summary>
    public static bool IsDecompressed(HttpContext http, Arrival arrival) => http.Request.Body.CanSeek
        && http.Request.Headers.ContentEncoding.Count == 0 && arrival.Headers.Any(IsContentEncoding);

    public static bool IsContentEncoding(KeyValuePair<string, StringValues> header) =>
        header.Key.Equals(HeaderNames.ContentEncoding, StringComparison.OrdinalIgnoreCase);

    /// <summary>Copies until the source or the stream ends. Never throws.</summary>
    /// <param name="source">A buffered body, or an upgraded connection. It stays open.</param>
    /// <param name="hop">The request's stream.</param>
    /// <param name="length">The length that the client has announced; null for none.</param>
    /// <param name="http">The request.</param>
    public static async Task CopyAsync(Stream source, HopStream hop, long? length, HttpContext http)
    {
        // An empty read lets an idle connection wait without a buffer. A buffered body takes it for the end.
        PipeReader reader = PipeReader.Create(source, new StreamPipeReaderOptions(
            bufferSize: HopStream.FrameBytes, leaveOpen: true, useZeroByteReads: !source.CanSeek));
        await CopyAsync(reader, hop, length, http).ConfigureAwait(false);
        await reader.CompleteAsync().ConfigureAwait(false);
    }

    /// <inheritdoc cref="CopyAsync(Stream, HopStream, long?, HttpContext)"/>
    public static async Task CopyAsync(PipeReader source, HopStream hop, long? length, HttpContext http)
    {
        // After a read that a token has cancelled, Kestrel cannot drain the body, and resets the connection.
        using CancellationTokenRegistration stop =
            hop.Aborted.UnsafeRegister(static reader => ((PipeReader)reader!).CancelPendingRead(), source);
        try
        {
            // If middleware has taken some of the body, the holder must not mistake the rest for all of it.
            if (await CopyPartsAsync(source, hop).ConfigureAwait(false) != length && length is not null)
            {
                hop.Abort();
            }

            hop.Post(FrameKind.End, willFlush: true);
            hop.Flush();
        }
        catch (BadHttpRequestException exception) when (!http.RequestAborted.IsCancellationRequested
            && !exception.Message.StartsWith("Unexpected end of request content", StringComparison.Ordinal))
        {
            // Kestrel throws this for a client that has closed its connection, too, which is no error. It may cancel
            // the token only later.
            hop.Post(FrameKind.BadBody, HopDataStream.WriteRejection(exception));
        }
        catch (Exception exception)
        {
            // The read can notice that the client is gone before the server cancels its token.
            hop.Abort(isOnPurpose: exception is IOException or OperationCanceledException);
        }
    }

    /// <returns>The number of bytes.</returns>
    /// <remarks><c>CopyToAsync</c> would send each of Kestrel's blocks of 4 KB alone.</remarks>
    private static async Task<long> CopyPartsAsync(PipeReader source, HopStream hop)
    {
        long copied = 0;
        bool isLast = false;
        while (!isLast)
        {
            ReadResult result = await source.ReadAsync().ConfigureAwait(false);
            int count = (int)Math.Min(result.Buffer.Length, HopStream.FrameBytes);
            isLast = result.IsCompleted && count == result.Buffer.Length;
            byte[] buffer = ArrayPool<byte>.Shared.Rent(count);
            result.Buffer.Slice(0, count).CopyTo(buffer);
            source.AdvanceTo(result.Buffer.GetPosition(count));
            await hop.WriteAsync(buffer.AsMemory(0, count), hop.Aborted).ConfigureAwait(false);
            ArrayPool<byte>.Shared.Return(buffer);
            if (!isLast && count < HopLink.LargeFrameBytes)
            {
                hop.Flush();
            }

            copied += count;
        }

        return copied;
    }
}
