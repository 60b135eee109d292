using System.Diagnostics;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace NodeGroups.Routing;

/// <summary>What the entry's server can do with a request. The numbers are part of the wire format.</summary>
[Flags]
internal enum RequestTraits : byte
{
    None = 0,
    CanHaveBody = 1,
    IsUpgradable = 2,
    IsExtendedConnect = 4,

    /// <summary>The server offers only a whole WebSocket, and no upgraded connection, as <c>TestServer</c> does.</summary>
    IsWholeWebSocket = 8,
    AllowsSynchronousIO = 16,
    IsTls = 32,

    /// <summary>The entry accepts <see cref="FrameKind.Complete"/> and a <see cref="RequestOutcome"/>.</summary>
    AwaitsOutcome = 64,
}

/// <summary>Everything of a forwarded request but a large body. The client's address, scheme and certificate are
/// fields, and never headers that a client could send.</summary>
internal sealed class RequestHead
{
    /// <summary>Reads a head that <see cref="Write"/> has written.</summary>
    public RequestHead(byte[] bytes)
    {
        using BinaryReader reader = HeadFormat.CreateReader(bytes);
        Traits = (RequestTraits)reader.ReadByte();
        BodySizeLimit = reader.ReadInt64() is >= 0 and long limit ? limit : null;
        ConnectProtocol = reader.ReadOptional();
        TraceIdentifier = reader.ReadString();
        Request = new HttpRequestFeature
        {
            Protocol = reader.ReadString(),
            Method = reader.ReadString(),
            Scheme = reader.ReadString(),
            PathBase = reader.ReadString(),
            Path = reader.ReadString(),
            QueryString = reader.ReadString(),
            RawTarget = reader.ReadString(),
        };
        reader.ReadHeaders(Request.Headers);
        Connection = new HttpConnectionFeature
        {
            ConnectionId = reader.ReadString(),
            RemoteIpAddress = ReadAddress(reader),
            RemotePort = reader.ReadInt32(),
            LocalIpAddress = ReadAddress(reader),
            LocalPort = reader.ReadInt32(),
        };
        byte[] certificate = reader.ReadBytes(reader.ReadInt32());
        ClientCertificate = certificate.Length > 0 ? X509CertificateLoader.LoadCertificate(certificate) : null;
        reader.ReadHeaders(TraceContext);
        Body = reader.BaseStream.Position < bytes.Length ? reader.ReadBytes(reader.ReadInt32()) : null;
    }

    public RequestTraits Traits { get; }

    public long? BodySizeLimit { get; }

    public string? ConnectProtocol { get; }

    public string TraceIdentifier { get; }

    public HttpRequestFeature Request { get; }

    public HttpConnectionFeature Connection { get; }

    public X509Certificate2? ClientCertificate { get; }

    /// <summary>Gets the fields with which the entry's activity is propagated.</summary>
    public HeaderDictionary TraceContext { get; } = [];

    /// <summary>Gets the whole body if it is small and had arrived; otherwise null. A holder of 0.1.3024 ignores it,
    /// and requests the body.</summary>
    public byte[]? Body { get; }

    public static RequestTraits FindTraits(HttpContext http, Arrival arrival)
    {
        IFeatureCollection features = http.Features;
        bool isUpgradable = features.Get<IHttpUpgradeFeature>()?.IsUpgradableRequest == true;
        bool isConnect = features.Get<IHttpExtendedConnectFeature>()?.IsExtendedConnect == true;
        bool isWebSocket = features.Get<IHttpWebSocketFeature>()?.IsWebSocketRequest == true;
        return If(features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody != false, RequestTraits.CanHaveBody)
            | If(isUpgradable, RequestTraits.IsUpgradable)
            | If(isConnect, RequestTraits.IsExtendedConnect)
            | If(isWebSocket && !isUpgradable && !isConnect, RequestTraits.IsWholeWebSocket)
            | If(features.Get<IHttpBodyControlFeature>()?.AllowSynchronousIO == true, RequestTraits.AllowsSynchronousIO)
            | If(arrival.Tls is not null, RequestTraits.IsTls);

        static RequestTraits If(bool condition, RequestTraits trait) => condition ? trait : RequestTraits.None;
    }

    public static ArraySegment<byte> Write(HttpContext http, Arrival arrival, bool mayAddBody)
    {
        using BinaryWriter writer = HeadFormat.CreateWriter();
        writer.Write((byte)(FindTraits(http, arrival) | RequestTraits.AwaitsOutcome));
        writer.Write(http.Features.Get<IHttpMaxRequestBodySizeFeature>()?.MaxRequestBodySize ?? -1);
        writer.Write(http.Features.Get<IHttpExtendedConnectFeature>()?.Protocol ?? "");
        writer.Write(http.TraceIdentifier);
        writer.Write(http.Request.Protocol);
        writer.Write(arrival.Method);
        writer.Write(arrival.Scheme);
        writer.Write(arrival.PathBase ?? "");
        writer.Write(arrival.Path ?? "");
        writer.Write(arrival.QueryString ?? "");
        writer.Write(http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget ?? "");
        writer.WriteHeaders(Upload.IsDecompressed(http, arrival)
            ? arrival.Headers.Where(static header => !Upload.IsContentEncoding(header))
            : arrival.Headers);
        writer.Write(http.Connection.Id ?? "");
        writer.Write(arrival.RemoteAddress?.ToString() ?? "");
        writer.Write(arrival.RemotePort);
        writer.Write(http.Connection.LocalIpAddress?.ToString() ?? "");
        writer.Write(http.Connection.LocalPort);
        ReadOnlySpan<byte> certificate = arrival.Tls?.ClientCertificate is { } client ? client.RawDataMemory.Span : [];
        writer.Write(certificate.Length);
        writer.Write(certificate);
        HeaderDictionary traceContext = [];
        DistributedContextPropagator.Current.Inject(
            Activity.Current, traceContext, static (fields, name, value) => ((HeaderDictionary)fields!)[name] = value);
        writer.WriteHeaders(traceContext);
        if (mayAddBody && PeekedBody.TryPeek(http, arrival) is { } body)
        {
            writer.Write(body.Length);
            writer.Write(body);
        }

        return writer.GetWritten();
    }

    private static IPAddress? ReadAddress(BinaryReader reader) =>
        reader.ReadOptional() is { } address ? IPAddress.Parse(address) : null;
}
