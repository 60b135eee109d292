using System.Buffers;
using System.IO.Compression;
using System.IO.Pipelines;
using System.Net.Http.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Mvc;
using KestrelServer = Microsoft.AspNetCore.Server.Kestrel.Core.KestrelServer;

namespace NodeGroups.AspNetCore.Tests.Differential;

/// <summary>The ways in which an endpoint looks at its request.</summary>
internal static class RequestCases
{
    public static IEnumerable<Case> All =>
    [
        new("who", "192.0.2.7 https shop.test /shop /jobs/1/who ?a=%2F+b&c=%C3%BC", DescribeRequest)
        {
            Needs = ["path base"],
            Client = static visitor => visitor.SendAsync(
                "GET /shop/jobs/1/who?a=%2F+b&c=ü", null, "X-Forwarded-For: 192.0.2.66, 192.0.2.7",
                    "X-Forwarded-Proto: https"),
        },
        new("forged", "127.0.0.1", DescribeRequest)
        {
            Client = static visitor => visitor.SendAsync(
                "GET", null, "X-Original-For: 192.0.2.66", "Forwarded: for=192.0.2.66", "X-Empty: ", "X-Two: 1",
                    "X-Two: 2"),
        },
        new("rewritten", "DELETE", DescribeRequest)
        {
            Needs = ["rewriter"],
            Client = static visitor =>
                visitor.SendAsync("POST /jobs/latest/rewritten", null, "X-HTTP-Method-Override: DELETE"),
        },
        new("features", "features: IRequestBodyPipeFeature", RecordFeatures),
        new("upload", "300000 bytes", ReadBodyAsync) { Client = Post(300_000) },
        new("empty-upload", "200 OK", ReadBodyAsync) { Client = Post(0) },
        new("chunked-upload", "70000 bytes", ReadBodyAsync) { Client = Post(70_000, "Transfer-Encoding: chunked") },
        new("continued-upload", "5000 bytes", ReadBodyAsync) { Client = Post(5000, "Expect: 100-continue") },
        new("unread-upload", "body ignored", static () => "ignored") { Client = Post(20_000) },
        new("compressed-upload", "100000 bytes", ReadBodyAsync)
        {
            Client = static visitor =>
                visitor.SendAsync("POST", Compress(Visitor.CreateBytes(100_000)), "Content-Encoding: gzip"),
        },
        new("piped-upload", "150000 bytes", ReadPipeAsync) { Client = Post(150_000) },
        new("mixed-upload", "89999 bytes", ReadOneByteAndRestAsync)
        {
            Client = Post(90_000),
            Excludes = ["buffered request", "http logging"],
        },
        new("too-large", "413", ReadBodyAsync) { Client = Post(2000), Conventions = LimitBody },
        new("too-large-twice", "second read throws BadHttpRequestException 413", ReadTwiceAsync)
        {
            Client = Post(2000),
            Conventions = LimitBody,
        },
        new("unlimited", "200 OK", static (Stream body) => body.CopyToAsync(Stream.Null))
        {
            Needs = ["blazor"],
            Client = Post(31_000_000),
            Conventions = static endpoint => endpoint.WithMetadata(new DisableRequestSizeLimitAttribute()),
        },
        new("json-body", "body 6", static ([FromBody] int[] numbers) => numbers.Sum())
        {
            Client = static async visitor =>
            {
                await visitor.SendAsync("POST", JsonContent.Create((int[])[1, 2, 3]));
                await visitor.SendAsync("POST", JsonContent.Create("no numbers"));
            },
        },
        new("file-form", "body notes.txt 200000", static (IFormFile file) => $"{file.FileName} {file.Length}")
        {
            Conventions = static endpoint => endpoint.DisableAntiforgery(),
            Client = static visitor => visitor.SendAsync("POST", new MultipartFormDataContent("boundary")
            {
                { new ByteArrayContent(Visitor.CreateBytes(200_000)), "file", "notes.txt" },
            }),
        },
        new("echo", "body read after the start", EchoAsync)
        {
            Client = static visitor => visitor.SendAsync("POST", new StringContent("read after the start")),
        },
        new("read-after-completion", "read 3000 bytes", ReadAfterCompletionAsync) { Client = Post(3000) },
        new("request-trailers", "trailers", static (HttpContext http) =>
            http.Record($"trailers: {http.Features.Get<IHttpRequestTrailersFeature>() is not null}", "trailers")),
    ];

    private static Func<Visitor, Task> Post(int bytes, params string[] headers) =>
        visitor => visitor.SendAsync("POST", new ByteArrayContent(Visitor.CreateBytes(bytes)), headers);

    private static void LimitBody(IEndpointConventionBuilder endpoint) =>
        endpoint.WithMetadata(new RequestSizeLimitAttribute(1000));

    private static ByteArrayContent Compress(byte[] bytes)
    {
        using MemoryStream compressed = new();
        using (GZipStream gzip = new(compressed, CompressionLevel.Fastest))
        {
            gzip.Write(bytes);
        }

        return new ByteArrayContent(compressed.ToArray());
    }

    private static void DescribeRequest(HttpContext http)
    {
        HttpRequest request = http.Request;
        http.Record(string.Join(
            ' ', http.Connection.RemoteIpAddress, request.Scheme, request.Host, request.PathBase.Value, request.Path,
            request.QueryString, request.Method, request.Protocol, http.Connection.ClientCertificate?.Subject,
            http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget));
        http.Record(string.Join(
            ' ', request.Headers.Select(static header => $"{header.Key}={header.Value}".Split(':')[0]).Order()));
    }

    private static void RecordFeatures(HttpContext http)
    {
        // The framework creates some features at their first use.
        _ = (http.Request.RouteValues, http.Request.Query, http.Request.Cookies, http.Items, http.User);
        Type[] samples =
            [typeof(IHttpRequestFeature), typeof(HttpContext), typeof(ConnectionContext), typeof(KestrelServer)];
        IEnumerable<string> features =
            from type in samples.SelectMany(static sample => sample.Assembly.ExportedTypes)
            where type.IsInterface && http.Features[type] is not null
            select type.Name;
        features.Order(StringComparer.Ordinal).ToList().ForEach(name => http.Record(name, "features"));
    }

    private static async Task ReadBodyAsync(HttpContext http)
    {
        using MemoryStream body = new();
        await http.Request.Body.CopyToAsync(body);
        http.Record($"read {Visitor.Describe(body.ToArray())}");
    }

    private static async Task ReadPipeAsync(HttpContext http)
    {
        ReadResult all = await http.Request.BodyReader.ReadAtLeastAsync(1_000_000);
        http.Record($"read {Visitor.Describe(all.Buffer.ToArray())}");
        http.Request.BodyReader.AdvanceTo(all.Buffer.End);
    }

    private static async Task ReadOneByteAndRestAsync(HttpContext http)
    {
        ReadResult start = await http.Request.BodyReader.ReadAsync();
        http.Request.BodyReader.AdvanceTo(start.Buffer.GetPosition(1));
        await ReadBodyAsync(http);
    }

    private static async Task ReadTwiceAsync(HttpContext http)
    {
        await http.TryAsync("first read", () => ReadBodyAsync(http));
        await http.TryAsync("second read", () => ReadBodyAsync(http));
    }

    private static async Task EchoAsync(HttpContext http)
    {
        await http.Response.BodyWriter.FlushAsync();
        await http.Request.Body.CopyToAsync(http.Response.Body);
    }

    /// <summary>Acknowledges a webhook before it is processed.</summary>
    private static async Task ReadAfterCompletionAsync(HttpContext http)
    {
        await http.Response.CompleteAsync();
        await ReadBodyAsync(http);
    }
}
