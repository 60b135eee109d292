using System.Buffers;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace NodeGroups.AspNetCore.Tests.Differential;

/// <summary>Endpoints that fail, or that have a usual mistake.</summary>
internal static class MistakeCases
{
    public static IEnumerable<Case> All =>
    [
        new("throws", "body error page", static _ => throw Failure()),
        new("throws-cancelled", "OperationCanceledException", static _ => throw new OperationCanceledException()),
        new("throws-bad-request", "BadHttpRequestException 418", static _ =>
            throw new BadHttpRequestException("Tea.", 418)),
        new("throws-after-start", "client: cut", ThenThrow(static http => http.Response.StartAsync())),
        new("throws-after-half", "body half", ThenThrow(static http => http.Response.WriteAsync("half"))),
        new("throws-after-all", "client: complete", ThenThrow(static http => Results.Text("done").ExecuteAsync(http))),
        new("throws-after-completion", "error.type=System.IO.InvalidDataException",
            ThenThrow(static http => http.Response.CompleteAsync())),
        new("late-header", "body done", static () => Results.Text("done"))
        {
            Client = static visitor => visitor.SendAsync("GET", null, "X-Measure: yes"),
        },
        new("late-changes", "status throws InvalidOperationException", ChangeAfterStartAsync),
        new("failing-start", "500", static http =>
        {
            http.Response.OnStarting(static () => throw Failure());
            return http.TryAsync("write", () => http.Response.WriteAsync("never"));
        }),
        new("failing-completion", "InvalidDataException", static (HttpContext http) =>
            http.Response.OnCompleted(static () => throw Failure())),
        new("too-short", "client: cut", static http => WriteAsync(http, length: 10, "half")),
        new("too-short-and-empty", "500", static http => WriteAsync(http, length: 10)),
        new("too-long", "write throws InvalidOperationException", static http =>
            http.TryAsync("write", () => WriteAsync(http, length: 4, "done", "more"))),
        new("too-long-at-once", "InvalidOperationException", static http => WriteAsync(http, length: 2, "done")),
        new("flushed-204", "204", static http =>
        {
            http.Response.StatusCode = 204;
            return http.Response.Body.FlushAsync();
        }),
        new("json-with-304", "304", static () => Results.Json(7, statusCode: 304)),
        new("text-with-204", "write throws InvalidOperationException", static http =>
        {
            http.Response.StatusCode = 204;
            return http.TryAsync("write", () => http.Response.Body.WriteAsync("text"u8.ToArray()).AsTask());
        }),
        new("write-after-completion", "write throws", static async http =>
        {
            await http.Response.WriteAsync("all");
            await http.Response.CompleteAsync();
            await http.TryAsync("write", () => http.Response.Body.WriteAsync("more"u8.ToArray()).AsTask());
        }),
        new("cancelled-write", "body second", static async http =>
        {
            await http.Response.StartAsync();
            await http.TryAsync("write", () => http.Response.Body.FlushAsync(new CancellationToken(canceled: true)));
            await http.Response.WriteAsync("second");
        }),
        new("synchronous-write", "InvalidOperationException", static (HttpContext http) =>
            http.Response.Body.Write("never"u8)),
        new("synchronous-read", "InvalidOperationException", static (HttpContext http) => http.Request.Body.ReadByte())
        {
            Client = static visitor => visitor.SendAsync("POST", new StringContent("never")),
        },
        new("failed-writer", "body half", static async http =>
        {
            await http.Response.WriteAsync("half");
            await http.Response.BodyWriter.CompleteAsync(Failure());
        })
        {
            Excludes = ["compression"],
        },
        new("unflushed", "body forgotten", static (HttpContext http) => http.Response.BodyWriter.Write("forgotten"u8))
        {
            Excludes = ["compression"],
        },
        new("invalid-header", "500", static (HttpContext http) => { http.Response.Headers["X-Name"] = "Jürgen"; }),
    ];

    private static InvalidDataException Failure() => new("It fails on purpose.");

    private static Func<HttpContext, Task> ThenThrow(Func<HttpContext, Task> step) => async http =>
    {
        await step(http);
        throw Failure();
    };

    private static async Task WriteAsync(HttpContext http, int length, params string[] parts)
    {
        http.Response.ContentLength = length;
        foreach (string part in parts)
        {
            await http.Response.Body.WriteAsync(System.Text.Encoding.ASCII.GetBytes(part));
        }
    }

    private static async Task ChangeAfterStartAsync(HttpContext http)
    {
        IHttpResponseFeature response = http.Features.GetRequiredFeature<IHttpResponseFeature>();
        await http.Response.WriteAsync("started");
        await http.TryAsync("status", () => Task.FromResult(response.StatusCode = 201));
        await http.TryAsync("reason", () => Task.FromResult(response.ReasonPhrase = "Late"));
        await http.TryAsync("header", () => Task.FromResult(response.Headers["X-Late"] = "1"));
    }
}
