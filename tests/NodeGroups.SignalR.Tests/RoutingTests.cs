using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Diagnostics.Metrics.Testing;
using Microsoft.Extensions.Time.Testing;

namespace NodeGroups.SignalR.Tests;

/// <summary>Which servers a message goes to, and what they remember.</summary>
internal sealed class RoutingTests
{
    [Test]
    public async Task Message_for_a_local_connection_should_be_written_at_once_and_not_leave_the_server()
    {
        await using Farm farm = await new Farm().StartManyAsync(2);
        StandIn local = new("local");
        await farm[0].Manager.OnConnectedAsync(local);
        using MetricCollector<long> sent = farm[0].Collect("sent");

        await farm[0].Clients.Client("local").SendAsync("Say");

        Assert.That(local.Written.TryRead(out _));
        Assert.That(sent.GetMeasurementSnapshot(), Is.Empty);
    }

    [Test]
    public async Task Repeated_group_should_skip_the_server_without_members_until_it_has_one()
    {
        await using Farm farm = await new Farm().StartManyAsync(3);
        StandIn[] clients = [new("first"), new("second")];
        await farm[1].Manager.OnConnectedAsync(clients[0]);
        await farm[2].Manager.OnConnectedAsync(clients[1]);
        await farm[1].Groups.AddToGroupAsync("first", "red");
        using MetricCollector<long> skipped = farm[0].Collect("skipped");

        while (skipped.LastMeasurement is null)
        {
            await farm[0].Clients.Group("red").SendAsync("Say");
            await clients[0].Written.ReadAsync();
        }

        await farm[2].Groups.AddToGroupAsync("second", "red");
        await farm[0].Clients.Group("red").SendAsync("Welcome");

        Assert.That(skipped.GetMeasurementSnapshot().EvaluateAsCounter(), Is.EqualTo(1));
        while (!(await clients[1].Written.ReadAsync()).Contains("Welcome", StringComparison.Ordinal))
        {
            // Messages that were on their way at the join may come first.
        }
    }

    [Test]
    public void Mutes_should_end_after_two_seconds_and_only_skip_servers_that_muted_all_keys()
    {
        FakeTimeProvider time = new();
        ReceivedMutes mutes = new(time);
        Member[] servers = [Member(1), Member(2)];
        (RouteKey red, RouteKey blue) = (RouteKey.Group("red"), RouteKey.Group("blue"));
        mutes.Add(servers[0], new Mute(red, Stamp: 0));
        mutes.Add(servers[0], new Mute(blue, Stamp: 0));
        mutes.Add(servers[1], new Mute(red, Stamp: 0));
        mutes.Add(servers[1], new Mute(blue, Stamp: 60_000));

        Assert.That(States([red], now: 1999), Is.EqualTo([MuteState.Active, MuteState.Active]));
        Assert.That(States([red, blue], now: 1999), Is.EqualTo([MuteState.Active, MuteState.None]));
        Assert.That(States([red], now: 2000), Is.EqualTo([MuteState.Expired, MuteState.Expired]));

        MuteState[] States(RouteKey[] keys, long now) =>
            Array.ConvertAll(servers, server => mutes.Use(keys, now)!.GetValueOrDefault(server.Id));
    }

    [Test]
    public void Keys_that_have_gone_should_leave_nothing_behind()
    {
        FakeTimeProvider time = new();
        ReceivedMutes mutes = new(time);
        ConnectionTable table = new();
        LocalConnection staying = new(new StandIn("staying"), channel: null!, diagnostics: null!, TimeProvider.System);
        table.Add(staying);

        WeakReference[] names = UseNames(table, staying, mutes);
        time.Advance(TimeSpan.FromSeconds(3));
        GC.Collect();

        Assert.That(names.Count(static name => name.IsAlive), Is.Zero);
        GC.KeepAlive((table, mutes));
    }

    private static Member Member(ulong id) =>
        new(new NodeId(0, id), "server", new NodeAddress("host", 1), MemberStatus.Alive, 0, []);

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference[] UseNames(ConnectionTable table, LocalConnection staying, ReceivedMutes mutes)
    {
        RouteKey[] keys = [.. Enumerable.Range(0, 1000).Select(static i => RouteKey.Group($"group-{i}"))];
        LocalConnection leaving = new(new StandIn("leaving"), channel: null!, diagnostics: null!, TimeProvider.System);
        table.Add(leaving, keys);
        Array.ForEach(keys, key => table.Join(staying, key));
        Array.ForEach(keys, key => mutes.Add(Member(1), new Mute(key, Stamp: 0)));
        Array.ForEach(keys, key => table.Leave(staying, key));
        table.Remove(leaving);
        return Array.ConvertAll(keys, static key => new WeakReference(key.Name));
    }
}
