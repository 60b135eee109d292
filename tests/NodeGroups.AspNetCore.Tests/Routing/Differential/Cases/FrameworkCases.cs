using System.Diagnostics;
using System.Net.WebSockets;
using System.Security.Claims;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace NodeGroups.AspNetCore.Tests.Differential;

/// <summary>Endpoints that rely on middleware, on telemetry, or on MVC, SignalR and Blazor.</summary>
internal static class FrameworkCases
{
    private const string Handshake = "{\"protocol\":\"json\",\"version\":1}\u001e";
    private const string Invocation = "{\"type\":1,\"invocationId\":\"1\",\"target\":\"Who\",\"arguments\":[]}\u001e";

    public static IEnumerable<Case> All =>
    [
        new("signed-in", "body ada token+", static (ClaimsPrincipal user) =>
            $"{user.Identity!.Name} {user.FindFirstValue("refresh")}")
        {
            Needs = ["cookies"],
            Conventions = static endpoint => endpoint.RequireAuthorization(),
            Client = static async visitor =>
            {
                await visitor.SendAsync("GET");
                await visitor.SendAsync("GET /jobs/1/sign-in");
                await visitor.SendAsync("GET");
                await visitor.SendAsync("GET");
            },
        },
        new("windows-token", "body anonymous", static () => "anonymous")
        {
            Excludes = ["negotiate"],
            Client = static visitor => visitor.SendAsync("GET", null, "Authorization: Negotiate TlRMTVNTUAAB"),
        },
        new("form", "body hi", static ([FromForm] string text) => text)
        {
            Needs = ["antiforgery"],
            Client = static async visitor =>
            {
                await visitor.SendAsync("POST", CreateForm(token: ""));
                await visitor.SendAsync("POST", CreateForm(await visitor.SendAsync("GET /jobs/1/token")));
            },
        },
        new("controller", "Saved: hi", (Delegate?)null)
        {
            Needs = ["controllers"],
            Client = static visitor => PostPageAsync(visitor, "/jobs/1/basket/edit"),
        },
        new("razor-page", "Saved: hi", (Delegate?)null)
        {
            Needs = ["pages"],
            Client = static visitor => PostPageAsync(visitor, "/jobs/1/page"),
        },
        new("session", "body 2", static (HttpContext http) =>
        {
            http.Session.SetInt32("visits", (http.Session.GetInt32("visits") ?? 0) + 1);
            return http.Session.GetInt32("visits");
        })
        {
            Needs = ["session"],
            Client = static async visitor => await visitor.SendAsync($"GET ?{await visitor.SendAsync("GET")}"),
        },
        new("cached", "body cached", static () => "cached")
        {
            Needs = ["output cache"],
            Conventions = static endpoint => endpoint.CacheOutput(),
            Client = static async visitor =>
            {
                string request = $"GET ?{Guid.NewGuid()}";
                await visitor.SendAsync(request);
                await visitor.SendAsync(request);
            },
        },
        new("cross-origin", "Access-Control-Allow-Origin: https://app.test", static () => "shared")
        {
            Client = static visitor => visitor.SendAsync("PUT", null, "Origin: https://app.test"),
        },
        new("telemetry", "tenant=7", EmitTelemetry)
        {
            Client = static visitor =>
                visitor.SendAsync("GET", null, "baggage: tenant=7,plan=gold", "tracestate: vendor=1"),
        },
        new("without-metrics", "body quiet", static () => "quiet")
        {
            Conventions = static endpoint => endpoint.DisableHttpMetrics(),
        },
        new("disables-metrics", "200 OK", static (HttpContext http) =>
        {
            http.Features.Get<IHttpMetricsTagsFeature>()?.MetricsDisabled = true;
        }),
        new("hub-polls", "\"result\":\"holder", (Delegate?)null) { Client = PollAsync },
        new("hub-socket", "\"result\":\"holder", (Delegate?)null)
        {
            Client = ConnectToHubAsync,
            Excludes = ["buffered response"],
        },
        new("circuit-ends", "enters blazor after routing", (Delegate?)null)
        {
            Needs = ["blazor"],
            Client = static async visitor =>
            {
                await NegotiateAsync(visitor, "/_blazor");
                await NegotiateAsync(visitor, "/_blazor", isAtHolder: false);
                await visitor.SendAsync(
                    "POST /_blazor/disconnect", new FormUrlEncodedContent([new("circuitId", "unknown")]));
            },
        },
    ];

    public static ClaimsPrincipal CreateUser(string refreshToken) =>
        new(new ClaimsIdentity([new Claim(ClaimTypes.Name, "ada"), new Claim("refresh", refreshToken)], "cookies"));

    /// <summary>Maps the endpoints that several cases use.</summary>
    public static void MapShared(WebApplication web)
    {
        web.Map("/error", static http => http.Response.WriteAsync("error page"));
        web.Map("/jobs/{id}/sign-in", static http => http.SignInAsync(CreateUser("token"))).RouteToHolder("jobs/{id}");
        web.Map("/jobs/{id}/token", static http => http.Response.WriteAsync(
            http.RequestServices.GetRequiredService<IAntiforgery>().GetAndStoreTokens(http).RequestToken!))
                .RouteToHolder("jobs/{id}");
        web.MapHub<WhoHub>("/hub");
    }

    private static FormUrlEncodedContent CreateForm(string token) =>
        new([new("text", "hi"), new("__RequestVerificationToken", token)]);

    private static async Task PostPageAsync(Visitor visitor, string path)
    {
        string page = await visitor.SendAsync($"GET {path}");
        await visitor.SendAsync($"POST {path}", CreateForm(page.Split("value=\"")[^1].Split('"')[0]));
        await visitor.SendAsync($"GET {path}");
    }

    private static void EmitTelemetry(HttpContext http)
    {
        Activity? request = Activity.Current?.SetTag("order", 7);
        http.Record($"{request?.TraceId} {request?.TraceStateString} {request?.Recorded} {request?.Kind}", "trace");
        http.Record(
            string.Join(' ', (request?.Baggage ?? []).Select(static item => $"{item.Key}={item.Value}")), "trace");
        http.Record($"feature: {http.Features.Get<IHttpActivityFeature>()?.Activity == request}", "trace");
        using Activity? child = http.GetRecorder().Source.StartActivity("query");
        http.RequestServices.GetRequiredService<ILoggerFactory>().CreateLogger(Recorder.Category)
            .LogWarning("{Request} {Connection}", http.TraceIdentifier, http.Connection.Id);
        foreach (object? value in (object?[])["gold", true, 1.5, 2.5f, 7L, (short)8, null, (string[])["a"]])
        {
            http.Features.Get<IHttpMetricsTagsFeature>()?.Tags.Add(new($"tag.{value}", value));
        }
    }

    /// <returns>The path and the query of the connection; null if there is none.</returns>
    private static async Task<string?> NegotiateAsync(Visitor visitor, string hub, bool isAtHolder = true)
    {
        HttpRequestMessage request = visitor.Create($"POST {hub}/negotiate?negotiateVersion=1");
        string reply = await visitor.SendAsync(isAtHolder ? visitor.ToHolder(request) : request);
        return reply is ['{', ..] ? $"{hub}?id={JsonNode.Parse(reply)!["connectionToken"]}" : null;
    }

    private static async Task PollAsync(Visitor visitor)
    {
        if (await NegotiateAsync(visitor, "/hub") is { } connection)
        {
            await visitor.SendAsync(visitor.ToHolder(visitor.Create($"GET {connection}")));
            foreach (string message in (string[])[Handshake, Invocation])
            {
                await visitor.SendAsync($"POST {connection}", new StringContent(message));
                if (!visitor.Observation["client"].Exists(static line => line is "cut" or ['5', '0', '1', ..]))
                {
                    await visitor.SendAsync($"GET {connection}");
                }
            }

            await visitor.SendAsync($"DELETE {connection}");
        }
    }

    private static async Task ConnectToHubAsync(Visitor visitor)
    {
        using WebSocket? socket =
            await NegotiateAsync(visitor, "/hub") is { } path ? await visitor.ConnectAsync(path) : null;
        byte[] reply = new byte[1000];
        foreach (string message in socket is null ? [] : (string[])[Handshake, Invocation])
        {
            await socket!.SendAsync(Encoding.UTF8.GetBytes(message), WebSocketMessageType.Text, true, default);
            visitor.Record(Encoding.UTF8.GetString(reply, 0, (await socket.ReceiveAsync(reply, default)).Count));
        }

        await (socket?.CloseAsync(WebSocketCloseStatus.NormalClosure, null, default) ?? Task.CompletedTask)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await visitor.Observation.Settled;
    }

    internal sealed class WhoHub(INode node) : Hub
    {
        public string Who() => $"{node.Name} {Context.GetHttpContext()!.Connection.RemoteIpAddress}";
    }
}
