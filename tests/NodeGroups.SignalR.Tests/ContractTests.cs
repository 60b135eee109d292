using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;

namespace NodeGroups.SignalR.Tests;

/// <summary>SignalR's contract with real clients on three servers. The first server has <c>a</c> and <c>b</c>, the
/// second <c>c</c>, and the third <c>d</c>. The user ann has <c>a</c> and <c>c</c>, and bob has <c>d</c>.</summary>
[TestFixture("json", HttpTransportType.WebSockets)]
[TestFixture("messagepack", HttpTransportType.WebSockets)]
[TestFixture("json", HttpTransportType.LongPolling)]
[TestFixture("messagepack", HttpTransportType.LongPolling)]
internal sealed class ContractTests(string protocol, HttpTransportType transport) : IAsyncDisposable
{
    private readonly Farm _farm = new(protocol, transport);
    private Client _a = null!;
    private Client _b = null!;
    private Client _c = null!;
    private Client _d = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        await _farm.StartManyAsync(3);
        _a = await _farm.ConnectAsync(_farm[0], "ann");
        _b = await _farm.ConnectAsync(_farm[0]);
        _c = await _farm.ConnectAsync(_farm[1], "ann");
        _d = await _farm.ConnectAsync(_farm[2], "bob");
    }

    public ValueTask DisposeAsync() => _farm.DisposeAsync();

    [Test]
    public async Task Each_way_to_send_should_reach_exactly_its_clients()
    {
        IHubClients clients = _farm[0].Clients;
        await JoinAsync("red", _a, _c);
        await JoinAsync("blue", _c, _d);

        Assert.That(await SendAsync(clients.All), Is.EqualTo("abcd"));
        Assert.That(await SendAsync(clients.AllExcept(_a.Id, _d.Id)), Is.EqualTo("bc"));
        Assert.That(await SendAsync(clients.Client(_b.Id)), Is.EqualTo("b"));
        Assert.That(await SendAsync(clients.Client(_d.Id)), Is.EqualTo("d"));
        Assert.That(await SendAsync(clients.Clients(_a.Id, _c.Id, _c.Id, "none")), Is.EqualTo("ac"));
        Assert.That(await SendAsync(clients.Group("red")), Is.EqualTo("ac"));
        Assert.That(await SendAsync(clients.Groups("red", "blue")), Is.EqualTo("accd"));
        Assert.That(await SendAsync(clients.GroupExcept("blue", _c.Id)), Is.EqualTo("d"));
        Assert.That(await SendAsync(clients.User("ann")), Is.EqualTo("ac"));
        Assert.That(await SendAsync(clients.Users("ann", "bob", "ann")), Is.EqualTo("acd"));
    }

    [Test]
    public async Task Names_should_be_any_strings_and_be_compared_ordinally()
    {
        IHubClients clients = _farm[0].Clients;
        string[] names = ["", "Größe \n\0", "\ud800", new('x', 100_000)];
        foreach (string name in names)
        {
            await JoinAsync(name, _d);
            Assert.That(await SendAsync(clients.Group(name)), Is.EqualTo("d"));
        }

        Assert.That(await SendAsync(clients.Groups("GRÖßE \n\0", "\ud801", "bob", _d.Id)), Is.Empty);
        Assert.That(await SendAsync(clients.Users("", "Bob")), Is.Empty);
        Assert.That(await SendAsync(clients.Groups([])), Is.Empty);
    }

    [Test]
    public async Task Group_changes_should_be_idempotent_and_hold_at_once_for_every_server()
    {
        for (int round = 0; round < 30; round++)
        {
            Server changer = _farm[round % 3];
            Server sender = _farm[round / 3 % 3];
            await changer.Groups.AddToGroupAsync(_c.Id, "changing");
            await changer.Groups.AddToGroupAsync(_c.Id, "changing");
            Assert.That(await SendAsync(sender.Clients.Group("changing"), sender), Is.EqualTo("c"));

            await changer.Groups.RemoveFromGroupAsync(_c.Id, "changing");
            await changer.Groups.RemoveFromGroupAsync(_c.Id, "changing");

            // The second send makes the client's server mute the group before the next round.
            await sender.Clients.Group("changing").SendAsync("Say", "x");
            Assert.That(await SendAsync(sender.Clients.Group("changing"), sender), Is.Empty);
        }

        await _farm[0].Groups.AddToGroupAsync("gone", "changing");
    }

    [Test]
    public async Task Sends_of_all_kinds_should_keep_their_order_although_not_awaited()
    {
        IHubClients clients = _farm[0].Clients;
        await JoinAsync("ordered", _d);
        IClientProxy[] ways = [clients.All, clients.Group("ordered"), clients.Client(_d.Id), clients.User("bob")];
        string[] texts = [.. Enumerable.Range(0, 2000).Select(static i => $"{i}")];

        await Task.WhenAll(texts.Select((text, i) => ways[i % 4].SendAsync("Say", text)).ToArray());
        await clients.All.SendAsync("Say", Client.End);

        Assert.That(await _d.ReadToEndAsync(), Is.EqualTo(texts));
        foreach (Client other in (Client[])[_a, _b, _c])
        {
            Assert.That(await other.ReadToEndAsync(), Is.EqualTo(texts.Where(static (_, i) => i % 4 == 0)));
        }
    }

    [Test]
    public async Task Client_results_should_come_from_any_server([Values(0, 1)] int caller)
    {
        ISingleClientProxy client = _farm[caller].Clients.Client(_a.Id);
        using IDisposable twice = _a.Connection.On<int, int[]>("Twice", static number => [number, number]);
        using IDisposable nothing = _a.Connection.On("Nothing", static () => (string?)null);
        using IDisposable fail = _a.Connection.On("Fail", static int () => throw new InvalidDataException("No stock."));

        Assert.That(await client.InvokeAsync<int[]>("Twice", 7, default), Is.EqualTo([7, 7]));
        Assert.That(await client.InvokeAsync<string?>("Nothing", default), Is.Null);
        await Assert.ThatAsync(
            () => client.InvokeAsync<int>("Fail", default),
            Throws.TypeOf<HubException>().With.Message.EqualTo("No stock."));
        await Assert.ThatAsync(
            () => client.InvokeAsync<int>("Twice", 7, default),
            Throws.TypeOf<HubException>().With.Message.StartsWith("Error trying to deserialize result to Int32."));
        await Assert.ThatAsync(
            () => _farm[caller].Clients.Client("none").InvokeAsync<int>("Twice", 7, default),
            Throws.TypeOf<IOException>().With.Message.EqualTo("Connection 'none' does not exist."));
    }

    [Test]
    public async Task Presence_should_list_the_connections_of_all_servers()
    {
        await JoinAsync("present", _b, _d);
        IHubPresence<ChatHub> presence = _farm[1].Presence;

        HubPresence ann = await presence.GetUserAsync("ann");
        HubPresence group = await presence.GetGroupAsync("present");

        Assert.That(
            ann.Connections.Select(static one => (one.ConnectionId, one.Server.Name)),
            Is.EquivalentTo([(_a.Id, "s0"), (_c.Id, "s1")]));
        Assert.That(group.Connections.Select(static one => one.UserId), Is.EquivalentTo([null, "bob"]));
        Assert.That((await presence.GetAllAsync()).UserIds, Is.EqualTo(["ann", "bob"]));
        Assert.That(ann.IsComplete);
    }

    [Test]
    public async Task Hubs_should_be_kept_apart()
    {
        await _farm[1].Get<IHubContext<OtherHub>>().Clients.All.SendAsync("Say", "x");
        await _farm[1].Get<IHubPresence<OtherHub>>().GetAllAsync();

        Assert.That(await SendAsync(_farm[1].Clients.Client(_a.Id), _farm[1]), Is.EqualTo("a"));
    }

    private Task JoinAsync(string group, params Client[] clients) =>
        Task.WhenAll(clients.Select(client => _farm[0].Groups.AddToGroupAsync(client.Id, group)));

    /// <returns>The letter of each client, once for each text that it has got since the last call.</returns>
    private async Task<string> SendAsync(IClientProxy target, Server? sender = null)
    {
        await target.SendAsync("Say", "x");
        await (sender ?? _farm[0]).Clients.All.SendAsync("Say", Client.End);
        List<string>[] texts = await Task.WhenAll(new[] { _a, _b, _c, _d }.Select(static one => one.ReadToEndAsync()));
        return string.Concat(texts.Select(static (got, i) => new string((char)('a' + i), got.Count)));
    }
}
