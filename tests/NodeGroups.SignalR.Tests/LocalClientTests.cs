using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;

namespace NodeGroups.SignalR.Tests;

/// <summary>Messages for a connection of the sender's own server, which obey no limit of the cluster.</summary>
internal sealed class LocalClientTests
{
    [Test]
    public async Task Large_message_should_be_written_and_so_should_those_behind_it([Values(4, 9, 10)] int megabytes)
    {
        await using Farm farm = await new Farm().StartManyAsync(2);
        TaskCompletionSource reads = new();
        StandIn client = new("client") { Writing = reads.Task };
        await farm[0].Manager.OnConnectedAsync(client);

        Task sending = Task.WhenAll(
            farm[0].Clients.Client("client").SendAsync("Render", new byte[megabytes * 1_000_000]),
            farm[0].Clients.Client("client").SendAsync("Render"),
            farm[0].Clients.All.SendAsync("Say"));
        reads.SetResult();
        await sending;

        Assert.That(client.Written.Count, Is.EqualTo(3));
    }

    [Test]
    public async Task Argument_should_have_to_suit_only_the_protocol_of_its_client()
    {
        await using Farm farm = await new Farm().StartManyAsync(2);
        Client client = await farm.ConnectAsync(farm[0]);
        using IDisposable read = client.Connection.On<OnlyForJson, int>("Read", static value => value.Number);
        ISingleClientProxy proxy = farm[0].Clients.Client(client.Id);

        await proxy.SendAsync("Take", new OnlyForJson(1));
        await farm[0].Clients.Clients([client.Id]).SendAsync("Take", new OnlyForJson(2));

        Assert.That(await proxy.InvokeAsync<int>("Read", new OnlyForJson(3), default), Is.EqualTo(3));
    }

    [Test]
    public async Task Cancelled_token_should_end_a_loop_of_sends_to_an_open_connection()
    {
        await using Farm farm = await new Farm().StartManyAsync(1);
        await farm[0].Manager.OnConnectedAsync(new StandIn("client"));

        Task sending = farm[0].Clients.Client("client").SendAsync("Say", new CancellationToken(canceled: true));

        Assert.That(sending.IsCanceled);
    }

    /// <summary>MessagePack serializes only public types.</summary>
    internal sealed record OnlyForJson(int Number);
}
