using System.Collections.Concurrent;
using System.Net.WebSockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>The endpoints that the tests of routing share, and what one instance has seen of them.</summary>
internal sealed class RoutedApp(INode node, TimeProvider clock)
{
    public const int BlockBytes = 50_000;

    private int _running;

    /// <summary>Gets the number of requests to a job that are running on this instance.</summary>
    public int Running => Volatile.Read(ref _running);

    /// <summary>Gets the paths and queries of the requests to a job that have started on this instance.</summary>
    public ConcurrentQueue<string> Started { get; } = [];

    public static byte[] Block { get; } = [.. Enumerable.Range(0, BlockBytes).Select(static i => (byte)(i * 31 / 7))];

    public static void AddServices(IServiceCollection services) =>
        services.AddNodeGroupsRouting().AddSingleton<RoutedApp>().AddSignalR();

    /// <returns>The group of endpoints that are routed by the key <c>jobs/{id}</c>.</returns>
    public static RouteGroupBuilder Map(WebApplication web)
    {
        RoutedApp app = web.Services.GetRequiredService<RoutedApp>();
        web.MapHub<NameHub>("/hub");
        RouteGroupBuilder job = web.MapGroup("/jobs/{id}").RouteToHolder("jobs/{id}").AddEndpointFilter(app.CountAsync);
        job.MapGet("/name", app.WaitAsync);
        job.MapGet("/events", app.FollowAsync);
        job.MapGet("/download", DownloadAsync);
        job.MapPost("/upload", CountBodyAsync);
        job.Map("/socket", EchoAsync);
        return job;
    }

    private static async Task DownloadAsync(HttpContext http, int blocks)
    {
        for (int i = 0; i < blocks; i++)
        {
            await http.Response.Body.WriteAsync(Block, http.RequestAborted);
        }
    }

    private static async Task<int> CountBodyAsync(Stream body)
    {
        using MemoryStream copy = new();
        await body.CopyToAsync(copy);
        return copy.ToArray().Chunk(BlockBytes).Count(static block => block.SequenceEqual(Block));
    }

    private static async Task EchoAsync(HttpContext http)
    {
        using WebSocket socket = await http.WebSockets.AcceptWebSocketAsync(http.WebSockets.WebSocketRequestedProtocols.FirstOrDefault());
        Memory<byte> buffer = new byte[4096];
        while (await socket.ReceiveAsync(buffer, http.RequestAborted) is { MessageType: not WebSocketMessageType.Close } part)
        {
            await socket.SendAsync(buffer[..part.Count], part.MessageType, part.EndOfMessage, http.RequestAborted);
        }

        await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, "bye", http.RequestAborted);
    }

    private async ValueTask<object?> CountAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        Started.Enqueue($"{context.HttpContext.Request.Path}{context.HttpContext.Request.QueryString}");
        Interlocked.Increment(ref _running);
        try
        {
            return await next(context);
        }
        finally
        {
            Interlocked.Decrement(ref _running);
        }
    }

    private async Task<string> WaitAsync(CancellationToken aborted, double seconds = 0)
    {
        await Task.Delay(TimeSpan.FromSeconds(seconds), clock, aborted);
        return node.Name;
    }

    /// <summary>Sends its instance's name as an event, and stays open until the client or the instance goes.</summary>
    private async Task FollowAsync(HttpContext http, IHostApplicationLifetime lifetime, double lingerSeconds = 0)
    {
        http.Response.ContentType = "text/event-stream";
        await http.Response.WriteAsync($"{node.Name}\n");
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, lifetime.ApplicationStopping);
        await Task.Delay(Timeout.InfiniteTimeSpan, clock, either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.Delay(TimeSpan.FromSeconds(lingerSeconds), clock, CancellationToken.None);
    }

    internal sealed class NameHub(INode node) : Hub
    {
        public string Name() => node.Name;
    }
}
