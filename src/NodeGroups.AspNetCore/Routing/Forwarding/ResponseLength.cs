using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace NodeGroups.Routing;

/// <summary>Compares what the application writes with the length that its response allows.</summary>
/// <remarks>It throws where Kestrel does, so that the application can catch the exception and show its error
/// page.</remarks>
/// <param name="response">The response.</param>
/// <param name="method">The request's method, before any middleware.</param>
internal sealed class ResponseLength(IHttpResponseFeature response, string method)
{
    private long _written;

    public bool IsReached => _written == Announced;

    private long? Announced => response.Headers.TransferEncoding.Count == 0 ? response.Headers.ContentLength : null;

    public void Add(int bytes)
    {
        if (bytes > 0 && _written + bytes > Announced)
        {
            throw new InvalidOperationException(
                $"The response has a Content-Length of {Announced}, but {_written + bytes} bytes were written.");
        }

        _written += bytes;
    }

    /// <remarks>Until the response starts, its status can still change.</remarks>
    public void ThrowIfBodyIsForbidden()
    {
        if (response.HasStarted && ResponseHead.ForbidsBody(response.StatusCode) && !HttpMethods.IsHead(method))
        {
            throw new InvalidOperationException(
                $"A response with the status {response.StatusCode} cannot have a body.");
        }
    }

    public void ThrowIfTooShort()
    {
        if (_written < Announced && response.StatusCode != StatusCodes.Status304NotModified
            && !HttpMethods.IsHead(method))
        {
            throw new InvalidOperationException(
                $"The response has a Content-Length of {Announced}, but only {_written} bytes were written.");
        }
    }
}
