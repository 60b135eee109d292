using System.Text.Json;
using Microsoft.AspNetCore.SignalR.Client;
using NodeGroups.Routing;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.VirtualFarm;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Rooms and carts whose state stays in one instance's memory.</summary>
internal sealed class KeptKeyTests
{
    [Test]
    public Task Kept_key_should_stay_through_a_quiet_time_and_a_new_instance() =>
        TestCluster.RunAsync(1, static async cluster =>
    {
        RoomFarm farm = await RoomFarm.StartAsync(cluster, 2);
        await farm.Ready[1].GetAsync("/carts/7");
        await cluster.DelayAsync(TimeSpan.FromMinutes(10));
        await farm.AddAsync();

        foreach ((int visit, TestHost entry) in farm.Ready.Index())
        {
            Assert.That(await entry.GetAsync("/carts/7"), Is.EqualTo($"web1 {visit + 2}"));
        }

        Task<IKeyHold?> elsewhere = farm.Ready[0].TryHoldAsync("carts/7").AsTask();
        Assert.That((await cluster.MeasureAsync(() => elsewhere) < Seconds(0.1), await elsewhere),
            Is.EqualTo((true, (IKeyHold?)null)));
        (await farm.Ready[1].HoldAsync("carts/7")).Dispose();
        Assert.That(farm.Ready.Select(static host => host.Node.GetStatus().HeldKeys), Is.EqualTo([0, 1, 0]));
    });

    [TestCase("?status=404", 0)]
    [TestCase("?status=403", 0)]
    [TestCase("?denied", 0)]
    [TestCase("?status=500", 1)]
    public Task Only_an_admitted_request_should_keep_a_new_key(string query, int kept) =>
        TestCluster.RunAsync(1, (query, kept), static async (cluster, request) =>
        {
            TestHost host = (await RoomFarm.StartAsync(cluster, 1)).Ready[0];
            await host.GetAsync("/carts/old");

            await host.GetAsync($"/carts/old{request.query}");
            await host.GetAsync($"/carts/new{request.query}");

            await cluster.DelayAsync(Seconds(0.1));
            Assert.That(host.Measure().Held, Is.EqualTo(1 + request.kept));
        });

    [Test]
    public Task Flood_of_keys_should_evict_only_idle_ones(
        [ValueSource(typeof(RoomFarm), nameof(RoomFarm.Transports))] string transport) =>
        TestCluster.RunAsync(1, transport, static async (cluster, transport) =>
        {
            RoomFarm farm = await RoomFarm.StartAsync(cluster, 2, new RoutingLimits(1 << 24, Keys: 20));
            (TestHost holder, TestHost entry) = (farm.Ready[0], farm.Ready[1]);
            await using HubConnection quiet = await farm.ConnectAsync("quiet", transport, holder);
            using IDisposable bounded = cluster.Always(() => holder.Measure() is { Held: <= 20, Owned: <= 40 });

            // The flood outlasts several long polls.
            for (int i = 0; i < 400; i++)
            {
                Assert.That(await holder.GetAsync($"/carts/{i}"), Is.EqualTo("web0 1"));
                Assert.That(await (i == 0 ? holder : entry).GetAsync("/carts/regular"), Is.EqualTo($"web0 {i + 1}"));
                await cluster.DelayAsync(Seconds(0.5));
            }

            Assert.That(await entry.GetAsync("/rooms/quiet"), Is.EqualTo("web0 1"));
            Assert.That(await entry.GetAsync("/carts/399"), Is.EqualTo("web0 2"));
            Assert.That(await entry.GetAsync("/carts/0"), Is.EqualTo("web1 1"));
            Assert.That(cluster.FindEvents(EventIds.KeyEvicted), Has.Length.InRange(1, 4));
        });

    [Test]
    public Task Connection_between_two_polls_should_keep_its_key_at_the_limit() =>
        TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost host = (await RoomFarm.StartAsync(cluster, 1, new RoutingLimits(1 << 24, Keys: 1))).Ready[0];
        await host.GetAsync($"/rooms/a/hub?id={await NegotiateAsync(host, "a")}");

        await cluster.DelayAsync(Seconds(14));
        Assert.That(await host.GetAsync("/carts/1"), Is.EqualTo("503"));
        await cluster.DelayAsync(Seconds(17));
        Assert.That(await host.GetAsync("/carts/1"), Is.EqualTo("web0 1"));
    });

    [Test]
    public Task Token_should_open_no_room_that_its_instance_does_not_hold() =>
        TestCluster.RunAsync(1, static async cluster =>
    {
        RoomFarm farm = await RoomFarm.StartAsync(cluster, 2);
        string token = await NegotiateAsync(farm.Ready[0], "a");
        await NegotiateAsync(farm.Ready[1], "b");

        foreach (TestHost entry in farm.Ready)
        {
            Assert.That(await entry.GetAsync($"/rooms/b/hub?id={token}"), Is.EqualTo("404"));
            Assert.That(await entry.GetAsync($"/rooms/free/hub?id={token.Split('.')[1]}"), Is.EqualTo("404"));
        }

        Assert.That(
            await farm.Ready[1].GetAsync($"/rooms/a/hub?id={token}"), Is.Empty, "the first poll of a connection");
    });

    [Test]
    public Task Shutdown_should_release_kept_keys_at_once_while_it_waits_for_a_hold() =>
        TestCluster.RunAsync(1, static async cluster =>
    {
        RoomFarm farm = await RoomFarm.StartAsync(cluster, 3);
        TestHost holder = farm.Ready[0];
        await Task.WhenAll(Enumerable.Range(0, 50).Select(i => holder.GetAsync($"/carts/{i}")));
        IKeyHold hold = await holder.HoldAsync("job");

        Task stopping = cluster.StopAsync(holder);

        await cluster.DelayAsync(Seconds(0.1));
        Task<string[]> requests =
            Task.WhenAll(Enumerable.Range(0, 50).Select(i => farm.Ready[1].GetAsync($"/carts/{i}")));
        Assert.That(await cluster.MeasureAsync(() => requests), Is.LessThan(Seconds(0.1)));
        Assert.That(await requests, Is.All.EqualTo("web1 1"));
        hold.Dispose();
        Assert.That(await cluster.MeasureAsync(() => stopping), Is.LessThan(Seconds(1)));
    });

    /// <remarks>SignalR's JavaScript client stops reconnecting if the first poll of a connection fails.</remarks>
    [Test]
    public Task Stopping_entry_should_answer_a_first_poll_and_cut_a_waiting_one() =>
        TestCluster.RunAsync(1, static async cluster =>
    {
        RoomFarm farm = await RoomFarm.StartAsync(cluster, 2);
        (TestHost holder, TestHost entry) = (farm.Ready[0], farm.Ready[1]);
        string poll = $"/rooms/a/hub?id={await NegotiateAsync(holder, "a")}";
        using IKeyHold delaysShutdown = await entry.HoldAsync("job");
        _ = cluster.StopAsync(entry);
        await cluster.DelayAsync(Seconds(0.1));

        Assert.That(await entry.GetAsync(poll), Is.Empty);

        Task<string> waiting = entry.GetAsync(poll);
        Assert.That(await cluster.MeasureAsync(() => waiting), Is.LessThan(Seconds(1.1)));
        Assert.That(await waiting, Is.EqualTo("502"));
    });

    [Test]
    public Task Stalled_holder_should_keep_its_connections([Values("socket", "polls")] string transport) =>
        TestCluster.RunAsync(1, transport, static async (cluster, transport) =>
        {
            RoomFarm farm = await RoomFarm.StartAsync(cluster, 3);
            await NegotiateAsync(farm.Ready[0], "a");
            await using HubConnection hub = await farm.ConnectAsync("a", transport, farm.Ready[1]);

            cluster.Pause(farm.Ready[0], Seconds(3.5));

            Assert.That(await RoomFarm.VisitAsync(hub), Is.EqualTo("web0 1"));
        });

    /// <remarks>The test server cannot abort a socket, so the connections are forwarded.</remarks>
    [Test]
    public Task Lost_key_should_cut_its_connections(
        [ValueSource(typeof(RoomFarm), nameof(RoomFarm.Transports))] string transport) =>
        TestCluster.RunAsync(1, transport, static async (cluster, transport) =>
        {
            cluster.CutsEndConnections = true;
            RoomFarm farm = await RoomFarm.StartAsync(cluster, 4);
            await NegotiateAsync(farm.Ready[0], "a");
            await using HubConnection older = await farm.ConnectAsync("a", transport, farm.Ready[1]);
            cluster.Cut(farm.Ready[..2], farm.Ready[2..]);
            await cluster.DelayAsync(Seconds(20));
            await using HubConnection newer = await farm.ConnectAsync("a", transport, farm.Ready[2]);

            cluster.Heal();

            await cluster.UntilAsync(() => cluster.FindEvents(EventIds.KeyLost).Length > 0);
            await cluster.UntilAsync(() => older.State == HubConnectionState.Disconnected, Seconds(1));
            await older.StartAsync();
            Assert.That(
                (await RoomFarm.VisitAsync(older), await RoomFarm.VisitAsync(newer)), Is.EqualTo(("web2 1", "web2 2")));
        });

    /// <summary>Each room has a client of each transport. After each incident, they all count on one
    /// instance.</summary>
    /// <remarks>SignalR blocks a thread at a shutdown, so <c>RoomsTests</c> has the deployments. It has
    /// random tokens and reads the real clock, so two runs of a seed differ, which <c>RunManyAsync</c>
    /// rejects.</remarks>
    [Test]
    public Task Clients_of_a_room_should_meet_after_scaling_and_kills([Range(1, 2)] int seed) => TestCluster.RunAsync(
        seed,
        static async cluster =>
        {
            RoomFarm farm = await RoomFarm.StartAsync(cluster, 3);
            cluster.Latency = TimeSpan.FromMilliseconds(cluster.Random.Next(5));
            Dictionary<(string Room, string Transport), HubConnection> hubs = [];
            (string Room, string Transport)[] clients =
                [.. from room in (string[])["a", "b"] from transport in RoomFarm.Transports select (room, transport)];
            for (int round = 0; round < 4; round++)
            {
                Task incident =
                    RunIncidentAsync(farm.Ready[cluster.Random.Next(farm.Ready.Count)], cluster.Random.Next(3) > 0);
                for (TimeSpan? calm = null; !(cluster.Elapsed > calm + Seconds(35)); calm ??= incident.IsCompleted
                    ? cluster.Elapsed
                    : null)
                {
                    await Task.WhenAll(clients.Select(ReconnectAsync));
                    await cluster.DelayAsync(Seconds(incident.IsCompleted ? 1 : cluster.Random.NextDouble() / 20));
                }

                await incident;
                foreach (IGrouping<string,
                    (string Room, string Transport)> room in clients.GroupBy(static client => client.Room))
                {
                    string[] first = (await farm.Ready[0].GetAsync($"/rooms/{room.Key}")).Split(' ');
                    foreach ((int index, (string, string) client) in room.Index())
                    {
                        string expected = $"{first[0]} {int.Parse(first[1], null) + index + 1}";
                        Assert.That(await RoomFarm.VisitAsync(hubs[client]), Is.EqualTo(expected), $"{client}");
                    }
                }
            }

            await Task.WhenAll(hubs.Values.Select(static hub => hub.DisposeAsync().AsTask()));

            async Task ReconnectAsync((string Room, string Transport) client)
            {
                if (hubs.GetValueOrDefault(client)?.State != HubConnectionState.Connected)
                {
                    Task<HubConnection> connecting = farm.ConnectAsync(client.Room, client.Transport);
                    await ((Task)connecting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                    hubs[client] = connecting.IsCompletedSuccessfully ? await connecting : null!;
                }
            }

            async Task RunIncidentAsync(TestHost victim, bool kills)
            {
                await farm.AddAsync();
                if (kills)
                {
                    farm.Kill(victim);
                }
            }
        });

    [Test]
    [Soak]
    public Task Clients_of_a_room_should_meet_for_further_seeds([Range(3, 30)] int seed) =>
        Clients_of_a_room_should_meet_after_scaling_and_kills(seed);

    private static async Task<string> NegotiateAsync(TestHost host, string room) =>
        JsonElement.Parse(await host.GetAsync($"/rooms/{room}/hub/negotiate?negotiateVersion=1", new StringContent("")))
            .GetProperty("connectionToken").GetString()!;
}
