using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Diagnostics.Metrics.Testing;

namespace NodeGroups.SignalR.Tests;

/// <summary>Waits for a client that end with the connection, the hub or the node, and writes that fail.</summary>
internal sealed class AbandonedWaitTests
{
    private static readonly TimeSpan s_safety = TimeSpan.FromSeconds(20);

    [Test]
    public async Task Invocation_on_another_server_should_fail_when_the_own_node_stops([Values] bool isAborted)
    {
        await using Farm farm = await new Farm().StartManyAsync(1);
        await using Node node = await Node.StartAsync(new NodeOptions { Seeds = { farm[0].Node.Address } });
        Task result = await InvokeAsync(farm[0], await farm.StartAsync(node: node));

        if (isAborted)
        {
            node.Abort();
        }
        else
        {
            await node.DisposeAsync();
        }

        await Assert.ThatAsync(() => result.WaitAsync(s_safety), Throws.TypeOf<HubException>());
    }

    [Test]
    public async Task Invocation_on_another_server_should_fail_when_the_own_application_is_disposed()
    {
        await using Farm farm = await new Farm().StartManyAsync(1);
        await using Node node = await Node.StartAsync(new NodeOptions { Seeds = { farm[0].Node.Address } });
        Server caller = await farm.StartAsync(node: node);
        Task result = await InvokeAsync(farm[0], caller);

        await caller.App.DisposeAsync();

        await Assert.ThatAsync(() => result.WaitAsync(s_safety), Throws.TypeOf<HubException>());
    }

    /// <summary>Without the disconnection, the send would end after 30 seconds.</summary>
    [Test]
    public async Task Send_that_waits_for_its_client_should_end_when_that_disconnects()
    {
        await using Farm farm = await new Farm().StartManyAsync(1);
        StandIn stalled = new("stalled") { Writing = new TaskCompletionSource().Task };
        await farm[0].Manager.OnConnectedAsync(stalled);
        Task sending = farm[0].Clients.Client("stalled").SendAsync("Say");
        Assert.That(sending.IsCompleted, Is.False);

        await farm[0].Manager.OnDisconnectedAsync(stalled);

        await sending.WaitAsync(s_safety);
    }

    [Test]
    public async Task Write_that_fails_should_be_counted([Values("before", "at once", "later")] string moment)
    {
        await using Farm farm = await new Farm().StartManyAsync(1);
        using MetricCollector<long> dropped = farm[0].Collect("dropped");
        IOException failure = new("It fails on purpose.");
        TaskCompletionSource writing = new();
        StandIn client = new("client") { Writing = moment == "at once" ? Task.FromException(failure) : writing.Task };
        await farm[0].Manager.OnConnectedAsync(client);
        if (moment == "before")
        {
            client.Protocol = null!;
        }

        await farm[0].Clients.All.SendAsync("Say");
        writing.SetException(failure);

        await dropped.WaitForMeasurementsAsync(1, s_safety);
        Assert.That(dropped.LastMeasurement!.Tags.Values, Has.Member("write-failed"));
    }

    /// <summary>Invokes a client that never answers, and returns the invocation when the client has it.</summary>
    private static async Task<Task> InvokeAsync(Server server, Server caller)
    {
        StandIn asked = new("asked");
        await server.Manager.OnConnectedAsync(asked);
        Task result = caller.Manager.InvokeConnectionAsync<int>("asked", "Ask", [], CancellationToken.None);
        await asked.Written.ReadAsync();
        return result;
    }
}
