using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace NodeGroups.Routing;

/// <summary>A request body at which the entry has looked, so that a small one can travel with the head.</summary>
/// <remarks>After that look, the server accepts no size limit. But the endpoint sets its limit only later, and a
/// refused request can still run on its entry. So this class replaces the server's feature, and enforces the
/// limit.</remarks>
/// <param name="inner">The body, of which nothing has been consumed.</param>
/// <param name="length">The announced length.</param>
/// <param name="http">The request.</param>
internal sealed class PeekedBody(Stream inner, long length, HttpContext http)
    : AsyncStream, IHttpMaxRequestBodySizeFeature
{
    private const int LargestBytes = 16 * 1024;

    private byte[]? _whole;
    private bool _isRejected;

    public override bool CanWrite => false;

    public bool IsReadOnly { get; private set; }

    public long? MaxRequestBodySize
    {
        get;
        set => field = IsReadOnly
            ? throw new InvalidOperationException("The size limit cannot be changed after the body has been read.")
            : value;
    }

    public bool IsTooLarge => length > MaxRequestBodySize;

    protected override bool AllowsSynchronousIO =>
        http.Features.Get<IHttpBodyControlFeature>()?.AllowSynchronousIO == true;

    /// <summary>Returns the whole body if it is small and has arrived. It never waits, and consumes nothing.</summary>
    /// <remarks>Kestrel reports the end of a chunked body only after its data was read, so that body is left
    /// alone.</remarks>
    public static byte[]? TryPeek(HttpContext http, Arrival arrival)
    {
        IHttpMaxRequestBodySizeFeature? size = http.Features.Get<IHttpMaxRequestBodySizeFeature>();
        if (size is PeekedBody earlier)
        {
            return earlier._whole;
        }

        HttpRequest request = http.Request;
        if (request.ContentLength is not (> 0 and <= LargestBytes and long announced)
            || size is not { IsReadOnly: false } || request.Body != arrival.Body || request.Headers.Expect.Count > 0)
        {
            return null;
        }

        PeekedBody body = new(request.Body, announced, http) { MaxRequestBodySize = size.MaxRequestBodySize };
        size.MaxRequestBodySize = null;
        body._whole = Peek(request.BodyReader, announced);
        request.Body = body;
        http.Features.Set<IHttpMaxRequestBodySizeFeature>(body);
        return body._whole;
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        IsReadOnly = true;
        return IsTooLarge ? ValueTask.FromException<int>(Reject()) : inner.ReadAsync(buffer, cancellationToken);
    }

    /// <summary>Closes the connection after a rejection, as Kestrel does.</summary>
    public void CloseIfRejected()
    {
        if (_isRejected && HttpProtocol.IsHttp11(http.Request.Protocol) && !http.Response.HasStarted)
        {
            http.Response.Headers.Connection = "close";
        }
    }

    /// <summary>Returns Kestrel's exception for a body that is too large.</summary>
    public BadHttpRequestException Reject()
    {
        _isRejected = true;
        CloseIfRejected();
        return new BadHttpRequestException(
            $"Request body too large. The max request body size is {MaxRequestBodySize} bytes.",
            StatusCodes.Status413PayloadTooLarge);
    }

    private static byte[]? Peek(PipeReader reader, long length)
    {
        try
        {
            if (!reader.TryRead(out ReadResult result))
            {
                return null;
            }

            byte[]? whole = result.Buffer.Length == length ? result.Buffer.ToArray() : null;
            reader.AdvanceTo(result.Buffer.Start);
            return whole;
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            // The client is gone. The next read throws again.
            return null;
        }
    }
}
