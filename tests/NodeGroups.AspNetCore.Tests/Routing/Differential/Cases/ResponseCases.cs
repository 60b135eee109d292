using System.Buffers;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace NodeGroups.AspNetCore.Tests.Differential;

/// <summary>The ways in which an endpoint writes its response.</summary>
internal static class ResponseCases
{
    public static IEnumerable<Case> All =>
    [
        new("text", "Content-Encoding: gzip", static () => new string('a', 100_000))
        {
            Client = static visitor => visitor.SendAsync("GET", null, "Accept-Encoding: gzip"),
        },
        new("json", "288891 bytes", static () => Enumerable.Range(0, 50_000)),
        new("nothing", "Content-Length: 0", static () => { }),
        new("head", "200 OK", static () => Results.Text("not sent"))
        {
            Client = static visitor => visitor.SendAsync("HEAD"),
        },
        new("file", "206 Partial Content", static () =>
            Results.File(typeof(INode).Assembly.Location, enableRangeProcessing: true))
        {
            Client = static async visitor =>
            {
                await visitor.SendAsync("GET", null, "Range: bytes=10-70000");
                await visitor.SendAsync("HEAD");
                await visitor.SendAsync("GET", null, "If-Modified-Since: Fri, 01 Jan 2100 00:00:00 GMT");
            },
        },
        new("status", "body error page", static (int code) => Results.StatusCode(code))
        {
            Client = static async visitor =>
            {
                foreach (int code in (int[])[204, 205, 304, 404, 503])
                {
                    await visitor.SendAsync($"GET ?code={code}");
                }
            },
        },
        new("redirect", "Location: /elsewhere", static () => Results.Redirect("/elsewhere")),
        new("headers", "200 Baked", SetHeaders),
        new("mixed", "body 123", WriteBothWaysAsync) { Excludes = ["compression"] },
        new("download", "2000000 bytes", static http =>
            http.Response.Body.WriteAsync(Visitor.CreateBytes(2_000_000)).AsTask()),
        new("started", "Transfer-Encoding: chunked", static http => http.Response.StartAsync()),
        new("callbacks", "X-Order: 2|1", AddCallbacks),
        new("synchronous", "body written", static (HttpContext http) =>
        {
            http.Features.GetRequiredFeature<IHttpBodyControlFeature>().AllowSynchronousIO = true;
            http.Response.Body.Write("written"u8);
        }),
        new("response-trailers", "trailers", static (HttpContext http) =>
            http.Record($"trailers: {http.Response.SupportsTrailers()}", "trailers")),
    ];

    private static void SetHeaders(HttpContext http)
    {
        http.Response.Cookies.Append("a", "1");
        http.Response.Cookies.Append("b", "2");
        http.Response.Headers["X-Empty"] = "";
        http.Response.Headers.Server = "Shop";
        http.Features.GetRequiredFeature<IHttpResponseFeature>().ReasonPhrase = "Baked";
    }

    private static async Task WriteBothWaysAsync(HttpContext http)
    {
        http.Response.BodyWriter.Write("1"u8);
        await http.Response.Body.WriteAsync("2"u8.ToArray());
        http.Response.BodyWriter.Write("3"u8);
    }

    private static void AddCallbacks(HttpContext http)
    {
        Recorder recorder = http.GetRecorder();
        foreach (string number in (string[])["1", "2"])
        {
            http.Response.OnStarting(() =>
            {
                http.Response.Headers.Append("X-Order", number);
                return Task.CompletedTask;
            });
            http.Response.OnCompleted(() =>
            {
                recorder.Add("calls", $"callback {number}");
                return Task.CompletedTask;
            });
        }
    }
}
