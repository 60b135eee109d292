using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Routing;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>A hub's client that stops reading gains nothing from the hop.</summary>
[Category("Slow")]
internal sealed class StalledClientTests
{
    private const string Handshake = "{\"protocol\":\"json\",\"version\":1}\u001e";

    [Test]
    public async Task Send_timeout_should_disconnect_the_client_on_both_instances([Values] bool isSocket)
    {
        TaskCompletionSource disconnected = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource leftEntry = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using KestrelPair pair = await KestrelPair.StartAsync(
            web =>
            {
                web.Use((http, next) =>
                {
                    if (web.Services.GetRequiredService<INode>().Name == "entry")
                    {
                        http.Response.OnCompleted(() => Task.FromResult(leftEntry.TrySetResult()));
                    }

                    return next(http);
                });
                web.UseRouting();
                web.MapHub<FloodHub>(
                    "/hub", static options => options.TransportSendTimeout = TimeSpan.FromMilliseconds(200));
            },
            services => services.AddSingleton(disconnected)
                .Configure<HubOptions>(static hubs => hubs.ClientTimeoutInterval = TimeSpan.FromHours(1)));
        using HttpResponseMessage negotiation =
            await pair.Client.PostAsync(KestrelPair.UrlOf(pair.Holder, "/hub/negotiate"), null);
        string path = $"/hub?id={JsonNode.Parse(await negotiation.Content.ReadAsStringAsync())!["connectionId"]}";
        using TcpClient client = new() { ReceiveBufferSize = 4096 };
        await client.ConnectAsync(IPAddress.Loopback, KestrelPair.UrlOf(pair.Entry, "/").Port);
        string headers = isSocket
            ? "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                + "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA=="
            : "Accept: text/event-stream";
        await client.GetStream()
            .WriteAsync(Encoding.ASCII.GetBytes($"GET {path} HTTP/1.1\r\nHost: a\r\n{headers}\r\n\r\n"));
        await client.GetStream().ReadExactlyAsync(new byte[1]);

        // The socket's frame is final text with a mask of zeros.
        await (isSocket
            ? client.GetStream().WriteAsync((byte[])[0x81, (byte)(0x80 | Handshake.Length), 0, 0, 0, 0,
                .. Encoding.ASCII.GetBytes(Handshake)]).AsTask()
            : pair.Client.PostAsync(KestrelPair.UrlOf(pair.Holder, path), new StringContent(Handshake)));

        await Task.WhenAll(disconnected.Task, leftEntry.Task);
        Assert.That(pair.Entry.Services.GetRequiredService<RoutingParts>().Budget.Used, Is.Zero);
    }

    private sealed class FloodHub(TaskCompletionSource disconnected) : Hub
    {
        public override Task OnConnectedAsync()
        {
            _ = FloodAsync(Clients.Caller, Context.ConnectionAborted);
            return Task.CompletedTask;
        }

        public override Task OnDisconnectedAsync(Exception? exception) => Task.FromResult(disconnected.TrySetResult());

        private static async Task FloodAsync(IClientProxy client, CancellationToken aborted)
        {
            while (!aborted.IsCancellationRequested)
            {
                await Task.Yield();
                await client.SendAsync("Say", new string('x', 50_000), CancellationToken.None);
            }
        }
    }
}
