using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace NodeGroups.Routing;

/// <summary>The status and the headers of a forwarded request's response, as they travel to the entry.</summary>
internal static class ResponseHead
{
    public static ArraySegment<byte> Write(IHttpResponseFeature response)
    {
        using BinaryWriter writer = HeadFormat.CreateWriter();
        writer.Write(response.StatusCode);
        writer.Write(response.ReasonPhrase ?? "");
        writer.WriteHeaders(response.Headers);
        return writer.GetWritten();
    }

    /// <summary>Replaces the status and all headers of a response.</summary>
    public static void Apply(byte[] head, HttpContext http)
    {
        IHttpResponseFeature response = http.Features.GetRequiredFeature<IHttpResponseFeature>();
        using BinaryReader reader = HeadFormat.CreateReader(head);
        response.StatusCode = reader.ReadInt32();
        response.ReasonPhrase = reader.ReadOptional();
        response.Headers.Clear();
        reader.ReadHeaders(response.Headers);
    }
}
