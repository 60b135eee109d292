using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace NodeGroups.Routing;

/// <summary>The status and the headers of a forwarded request's response, as they travel to the entry.</summary>
internal static class ResponseHead
{
    public static bool ForbidsBody(int statusCode) => statusCode
        is StatusCodes.Status204NoContent or StatusCodes.Status205ResetContent or StatusCodes.Status304NotModified;

    public static ArraySegment<byte> Write(IHttpResponseFeature response, RequestOutcome outcome)
    {
        using BinaryWriter writer = HeadFormat.CreateWriter();
        writer.Write(response.StatusCode);
        writer.Write(response.ReasonPhrase ?? "");
        writer.WriteHeaders(response.Headers);
        writer.Write(outcome.Write());
        return writer.GetWritten();
    }

    /// <summary>Replaces the status and all headers of a response.</summary>
    /// <returns>The <see cref="RequestOutcome"/> so far.</returns>
    public static byte[] Apply(byte[] head, HttpContext http)
    {
        IHttpResponseFeature response = http.Features.GetRequiredFeature<IHttpResponseFeature>();
        using BinaryReader reader = HeadFormat.CreateReader(head);
        response.StatusCode = reader.ReadInt32();
        response.ReasonPhrase = reader.ReadOptional();
        response.Headers.Clear();
        reader.ReadHeaders(response.Headers);
        return head[(int)reader.BaseStream.Position..];
    }
}
