using System.Net.WebSockets;
using System.Text.Json;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.Diagnostics.Metrics.Testing;

namespace NodeGroups.SignalR.Tests;

/// <summary>Clients that stall or vanish, and servers that stop.</summary>
internal sealed class FailureTests
{
    [Test]
    public async Task Clients_that_fail_or_do_not_read_should_harm_no_other()
    {
        await using Farm farm = await new Farm().StartManyAsync(2);
        TaskCompletionSource aborted = new();
        StandIn stalled = new("stalled") { Writing = new TaskCompletionSource().Task };
        StandIn failing = new("failing") { Writing = Task.FromException(new IOException("It fails on purpose.")) };
        StandIn broken = new("broken") { Protocol = null! };
        StandIn reading = new("reading");
        stalled.ConnectionAborted.Register(aborted.SetResult);
        await Task.WhenAll(new[] { stalled, failing, broken, reading }.Select(farm[1].Manager.OnConnectedAsync));

        for (int i = 0; i < 100; i++)
        {
            await farm[i % 2].Clients.All.SendAsync("Say", new string('x', 450_000));
            await reading.Written.ReadAsync();
        }

        await aborted.Task;
        Assert.That(farm[1].Events.Count(static id => id == 1822), Is.EqualTo(1));
        Assert.That(reading.ConnectionAborted.IsCancellationRequested, Is.False);
    }

    [Test]
    [Category("Slow")]
    public async Task Client_that_is_closed_for_its_backlog_should_be_allowed_to_reconnect()
    {
        await using Farm farm = await new Farm().StartManyAsync(1);
        using ClientWebSocket socket = new();
        socket.Options.Proxy = null;
        UriBuilder url = new(farm[0].App.Urls.First()) { Scheme = "ws", Path = "chat" };
        await socket.ConnectAsync(url.Uri, CancellationToken.None);
        await using Stream stream = WebSocketStream.Create(socket, WebSocketMessageType.Text);
        await stream.WriteAsync("{\"protocol\":\"json\",\"version\":1}\u001e"u8.ToArray());

        string text = new('x', 1 << 20);
        while (!farm[0].Events.Contains(1822))
        {
            await farm[0].Clients.All.SendAsync("Say", text);
        }

        using StreamReader reader = new(stream);
        string last = (await reader.ReadToEndAsync()).Split('\u001e')[^2];
        socket.Abort();
        Assert.That(last, Is.EqualTo("""{"type":7,"allowReconnect":true}"""));
    }

    [Test]
    public async Task Client_that_reads_again_should_get_its_backlog_in_order()
    {
        await using Farm farm = await new Farm().StartManyAsync(1);
        TaskCompletionSource reads = new();
        StandIn slow = new("slow") { Writing = reads.Task };
        await farm[0].Manager.OnConnectedAsync(slow);
        for (int i = 0; i < 1000; i++)
        {
            await farm[0].Clients.All.SendAsync($"{i}");
        }

        reads.SetResult();

        for (int i = 0; i < 1000; i++)
        {
            Assert.That(await slow.Written.ReadAsync(), Does.Contain($"\"target\":\"{i}\""));
        }
    }

    [Test]
    public async Task Send_to_a_local_connection_should_wait_for_its_write()
    {
        await using Farm farm = await new Farm().StartManyAsync(1);
        TaskCompletionSource reads = new();
        StandIn slow = new("slow") { Writing = reads.Task };
        await farm[0].Manager.OnConnectedAsync(slow);
        for (int i = 0; i < 20; i++)
        {
            await farm[0].Clients.All.SendAsync("Say");
        }

        Task sending = farm[0].Clients.Client("slow").SendAsync("Last");
        Assert.That(sending.IsCompleted, Is.False);
        reads.SetResult();
        await sending;
        Assert.That(slow.Written.Count, Is.EqualTo(21));
    }

    [TestCase(0, typeof(IOException), "Connection 'asked' disconnected.")]
    [TestCase(1, typeof(HubException), "Connection disconnected.")]
    public async Task Invocation_should_fail_when_its_connection_closes(int caller, Type type, string text)
    {
        await using Farm farm = await new Farm().StartManyAsync(2);
        (StandIn asked, Task<int> result, _) = await InvokeAsync(farm, caller);

        await farm[0].Manager.OnDisconnectedAsync(asked);

        await Assert.ThatAsync(() => result, Throws.TypeOf(type).With.Message.EqualTo(text));
    }

    [Test]
    public async Task Invocation_should_stay_open_when_another_connection_answers(
        [Values(0, 1)] int caller, [Values] bool isGivenToCaller)
    {
        await using Farm farm = await new Farm().StartManyAsync(2);
        (_, Task<int> result, string id) = await InvokeAsync(farm, caller);
        HubLifetimeManager<ChatHub> manager = farm[isGivenToCaller ? caller : 0].Manager;

        Assert.That(
            () => manager.SetConnectionResultAsync("other", CompletionMessage.WithResult(id, 1)),
            Throws.InvalidOperationException.With.Message.EqualTo(
                $"Connection ID 'other' is not valid for invocation ID '{id}'."));
        await manager.SetConnectionResultAsync("asked", CompletionMessage.WithResult(id, 2));

        Assert.That(await result, Is.EqualTo(2));
    }

    [Test]
    public async Task Cancelled_invocation_should_fail_and_ignore_its_late_answer([Values(0, 1)] int caller)
    {
        await using Farm farm = await new Farm().StartManyAsync(2);
        using CancellationTokenSource impatient = new();
        (_, Task<int> result, string id) = await InvokeAsync(farm, caller, impatient.Token);

        await impatient.CancelAsync();

        await Assert.ThatAsync(
            () => result, Throws.TypeOf<HubException>().With.Message.EqualTo("Invocation canceled by the server."));
        await farm[0].Manager.SetConnectionResultAsync("asked", CompletionMessage.WithResult(id, 2));
    }

    [Test]
    public async Task Server_that_dies_should_fail_invocations_and_be_named_by_presence()
    {
        await using Node dying = await Node.StartAsync(new NodeOptions { Name = "s0" });
        await using Farm farm = new();
        await farm.StartAsync(node: dying);
        await farm.StartManyAsync(2);
        (_, Task<int> result, _) = await InvokeAsync(farm, caller: 1);

        dying.Abort();

        await Assert.ThatAsync(() => result, Throws.TypeOf<HubException>().With.Message.Contains("s0"));
        await Assert.ThatAsync(() => farm[1].Groups.AddToGroupAsync("asked", "red"), Throws.TypeOf<TimeoutException>());
        HubPresence presence = await farm[1].Presence.GetAllAsync();
        Assert.That(presence.Unanswered.Select(static server => server.Name), Is.EqualTo(["s0"]));
    }

    [Test]
    public async Task Rolling_restart_should_lose_nothing_for_a_client_that_stays()
    {
        await using Farm farm = await new Farm().StartManyAsync(2);
        Client client = await farm.ConnectAsync(farm[0]);
        string[] texts = [.. Enumerable.Range(0, 3000).Select(static i => $"{i}")];

        for (int sender = 1; sender <= 3; sender++)
        {
            IClientProxy all = farm[sender].Clients.All;
            await Task.WhenAll(texts.Append(Client.End).Select(text => all.SendAsync("Say", text)));
            await farm[sender].App.StopAsync();
            await farm.StartAsync();

            Assert.That(await client.ReadToEndAsync(), Is.EqualTo(texts));
        }

        Assert.That((await farm[0].Presence.GetAllAsync()).IsComplete);
    }

    [Test]
    public async Task Server_should_accept_no_client_after_it_has_closed_its_connections()
    {
        await using Farm farm = await new Farm().StartManyAsync(1);
        await farm.ConnectAsync(farm[0]);

        // The port stays open, because nothing stops the web server.
        farm[0].App.Lifetime.StopApplication();

        Assert.CatchAsync(() => farm.ConnectAsync(farm[0]));
    }

    [Test]
    public async Task Stateful_reconnect_should_repeat_the_messages_of_other_servers_once()
    {
        await using Farm farm = await new Farm().StartManyAsync(2);
        List<ClientWebSocket> sockets = [];
        TaskCompletionSource mayReconnect = new();
        Client client = await farm.ConnectAsync(farm[0], configure: (builder, url) => builder
            .WithUrl(url, options => options.WebSocketFactory = async (context, cancellationToken) =>
            {
                await (sockets.Count == 0 ? Task.CompletedTask : mayReconnect.Task);
                sockets.Add(new ClientWebSocket());
                await sockets[^1].ConnectAsync(context.Uri, cancellationToken);
                return sockets[^1];
            })
            .WithStatefulReconnect());
        await farm[1].Clients.All.SendAsync("Say", "before");
        Assert.That(await client.ReadAsync(), Is.EqualTo("before"));

        sockets[0].Abort();
        await farm[1].Clients.All.SendAsync("Say", "meanwhile");
        await farm[1].Presence.GetAllAsync();
        mayReconnect.SetResult();
        await farm[1].Clients.All.SendAsync("Say", Client.End);

        Assert.That(await client.ReadToEndAsync(), Is.EqualTo(["meanwhile"]));
        Assert.That(sockets, Has.Count.EqualTo(2));
    }

    [Test]
    public async Task Message_without_a_clients_protocol_should_be_dropped_for_it_alone()
    {
        await using Farm farm = await new Farm("messagepack").StartManyAsync(1);
        Server lacking = await farm.StartAsync(hasMessagePack: false);
        Client client = await farm.ConnectAsync(farm[0]);
        using MetricCollector<long> dropped = farm[0].Collect("dropped");

        await lacking.Clients.All.SendAsync("Say", "lost");
        await lacking.Clients.All.SendAsync("Say", "lost");
        await Assert.ThatAsync(
            () => lacking.Clients.Client(client.Id).InvokeAsync<int>("Ask", default),
            Throws.TypeOf<HubException>().With.Message.Contains("messagepack"));
        await farm[0].Clients.All.SendAsync("Say", Client.End);

        Assert.That(await client.ReadToEndAsync(), Is.Empty);
        Assert.That(dropped.GetMeasurementSnapshot().EvaluateAsCounter(), Is.EqualTo(3));
        Assert.That(farm[0].Events.Count(static id => id == 1821), Is.EqualTo(1));
    }

    /// <summary>Invokes a connection of the first server, and waits until that has got the invocation.</summary>
    private static async Task<(StandIn Asked, Task<int> Result, string InvocationId)> InvokeAsync(
        Farm farm, int caller, CancellationToken cancellationToken = default)
    {
        StandIn asked = new("asked");
        await farm[0].Manager.OnConnectedAsync(asked);
        Task<int> result = farm[caller].Manager.InvokeConnectionAsync<int>("asked", "Ask", [], cancellationToken);
        JsonElement invocation = JsonElement.Parse(await asked.Written.ReadAsync(CancellationToken.None));
        return (asked, result, invocation.GetProperty("invocationId").GetString()!);
    }
}
