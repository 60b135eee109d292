using NodeGroups.Channels;
using NodeGroups.Routing;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.VirtualFarm;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Routed requests between healthy instances, while another one is starved or frozen.</summary>
internal sealed class SlowInstanceTests
{
    /// <remarks>With ten seconds, the instance is declared dead and returns several times. With 90, its channels also
    /// report gaps.</remarks>
    [TestCase("starved", 2)]
    [TestCase("starved", 10)]
    [TestCase("starved", 90)]
    [TestCase("frozen", 4)]
    [TestCase("frozen", 12)]
    [Category("Slow")]
    public Task Request_should_wait_only_for_a_free_key_of_the_slow_owner(string kind, int seconds) =>
        TestCluster.RunAsync(1, (kind, seconds), static async (cluster, slowness) =>
        {
            TestHost[] hosts = await cluster.StartFarmAsync(4);
            (TestHost slow, TestHost holder, TestHost entry) = (hosts[0], hosts[1], hosts[2]);
            string[] held = [.. hosts.Select(static owner => owner.FindOwnedKey())];
            await Task.WhenAll(held.Select(holder.HoldAsync));
            string free = hosts[3].FindOwnedKeys().Except(held).First();
            if (slowness.kind == "starved")
            {
                slow.Starve(Seconds(slowness.seconds));
            }
            else
            {
                cluster.Pause(slow, Seconds(slowness.seconds));
            }

            // The pause is longer than the entry remembers a holder.
            for (TimeSpan end = cluster.Elapsed + Seconds(30 + (3 * slowness.seconds)); cluster.Elapsed < end;)
            {
                await Task.WhenAll(held.Select(key => ExpectAsync(key, holder, Seconds(0.2)))
                    .Append(ExpectAsync(free, entry, Seconds(1.2))));
                await cluster.DelayAsync(Seconds(1.1));
            }

            async Task ExpectAsync(string key, TestHost expected, TimeSpan limit)
            {
                Task<string> request = entry.GetAsync($"/{key}/name");
                Assert.That(await cluster.MeasureAsync(() => request), Is.LessThan(limit), key);
                Assert.That(await request, Is.EqualTo(expected.Name), key);
            }
        });

    /// <remarks>A key that the slow instance has owned in one of the views waits, because that instance may have
    /// granted the key to itself.</remarks>
    [Test]
    public Task Deployment_should_delay_only_the_keys_of_the_slow_instance([Range(1, 3)] int seed) =>
        TestCluster.RunAsync(seed, static async cluster =>
    {
        TestHost[] old = await cluster.StartFarmAsync(4);
        TestHost slow = old[0];
        string[] held = [.. Enumerable.Range(2000, 40).Select(static i => $"jobs/{i}")];
        await Task.WhenAll(held.Select(slow.HoldAsync));
        HashSet<string> free = [.. Enumerable.Range(0, 60).Select(static i => $"jobs/{i}")];
        List<Task<IKeyHold?>> rivals = [];
        free.ExceptWith(slow.FindOwnedKeys());
        slow.Starve(Seconds(2));

        foreach (TestHost replaced in old[1..])
        {
            TestHost added = await cluster.StartWebAsync();
            await ExpectAsync(added);
            _ = cluster.StopAsync(replaced);
            await cluster.UntilAsync(() => !added.Node.All.View.Contains(replaced.Node.Id), Seconds(30));
            await ExpectAsync(added);
        }

        await Task.WhenAll((IEnumerable<Task>)rivals).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Assert.That(
            rivals.Where(static rival => rival is { IsCompletedSuccessfully: true, Result: not null }), Is.Empty);

        async Task ExpectAsync(TestHost entry)
        {
            HolderView view = new(entry.Node.All.View.Members);
            free.RemoveWhere(key => view.FindOwner(KeyHash.Of(key)) == slow.Node.Id);
            rivals.AddRange(held.Select(key => entry.TryHoldAsync(key).AsTask()));
            Task<string[]> names = Task.WhenAll(free.Select(key => entry.GetAsync($"/{key}/name")));
            Assert.That(await cluster.MeasureAsync(() => names), Is.LessThan(Seconds(1.2)), $"at {entry.Name}");
            Assert.That(await names, Is.Not.Empty.And.All.EqualTo(entry.Name));
        }
    });

    /// <remarks>The second instance stops just after a change of its view, when no member has reported.</remarks>
    [Test]
    public Task Keys_of_instances_that_stop_together_should_not_wait_for_a_slow_one() =>
        TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartFarmAsync(9);
        NodeId last = hosts[0].Node.All.View.Members[^1].Id;
        TestHost slow = hosts.Single(host => host.Node.Id == last);
        TestHost[] healthy = [.. hosts.Except([slow])];
        slow.Starve(Seconds(20));
        await cluster.DelayAsync(Seconds(2));
        NodeId[] stopping = [healthy[1].Node.Id, healthy[2].Node.Id];
        HolderView remaining =
            new([.. healthy[0].Node.All.View.Members.Where(member => !stopping.Contains(member.Id))]);
        string[] keys =
        [
            .. healthy[1..3].SelectMany(static host => host.FindOwnedKeys().Take(10))
                .Where(key => remaining.FindOwner(KeyHash.Of(key)) != last),
        ];

        _ = cluster.StopAsync(healthy[1]);
        await cluster.DelayAsync(Seconds(0.001));
        _ = cluster.StopAsync(healthy[2]);
        await cluster.DelayAsync(Seconds(3));

        Assert.That(keys, Is.Not.Empty);
        Assert.That(
            await cluster.MeasureAsync(() => Task.WhenAll(keys.Select(healthy[0].HoldAsync))),
            Is.LessThan(Seconds(1.2)));
    });

    [Test]
    public Task Outdated_view_of_a_slow_member_should_not_bring_back_an_instance_that_has_left() =>
        TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] old = await cluster.StartFarmAsync(4);
        HolderView before = new(old[1].Node.All.View.Members);
        old[0].Starve(Seconds(3.5));
        TestHost added = await cluster.StartWebAsync();
        Queue<string> keys =
            new(added.FindOwnedKeys().Where(key => before.FindOwner(KeyHash.Of(key)) != old[0].Node.Id).Take(20));
        await cluster.DelayAsync(Seconds(3));

        _ = cluster.StopAsync(old[3]);

        while (keys.TryDequeue(out string? key))
        {
            await cluster.DelayAsync(Seconds(0.5));
            Assert.That(await cluster.MeasureAsync(() => old[1].HoldAsync(key)), Is.LessThan(Seconds(1.2)));
        }
    });

    [Test]
    public Task New_instance_should_grant_its_keys_while_only_some_have_declared_a_member_dead() =>
        TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] old = await cluster.StartFarmAsync(4);
        old[0].Starve(Seconds(60));
        TestHost added = await cluster.StartWebAsync();
        await cluster.UntilAsync(() => !added.Node.All.View.Contains(old[0].Node.Id), Seconds(30));
        HolderView view = new(old[1].Node.All.View.Members);
        HolderView before = new([.. view.Members.Where(member => member.Id != added.Node.Id)]);
        string key = added.FindOwnedKeys().First(key => before.FindOwner(KeyHash.Of(key)) != old[0].Node.Id);
        Assert.That(view.Contains(old[0].Node.Id), "An instance must still count the starved member.");

        Assert.That(await cluster.MeasureAsync(() => old[1].HoldAsync(key)), Is.LessThan(Seconds(1.2)));
    });

    [Test]
    public Task New_owner_should_grant_its_keys_while_only_the_others_have_the_report_of_a_member() =>
        TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartFarmAsync(4);
        (TestHost slow, TestHost owner, TestHost entry, TestHost leaving) = (hosts[0], hosts[1], hosts[2], hosts[3]);
        HolderView after = new([.. owner.Node.All.View.Members.Where(member => member.Id != leaving.Node.Id)]);
        string[] moved = [.. leaving.FindOwnedKeys().Where(key => after.FindOwner(KeyHash.Of(key)) == owner.Node.Id)];
        await slow.HoldAsync(moved[0]);
        cluster.CutOneWay(slow, owner);
        cluster.CutOneWay(slow, leaving);

        _ = cluster.StopAsync(leaving);
        await cluster.UntilAsync(() => entry.Node.All.View.Members.Count == after.Ids.Length, Seconds(30));

        Assert.That(await cluster.MeasureAsync(() => entry.HoldAsync(moved[1])), Is.LessThan(Seconds(1.2)));
        Assert.That(await entry.TryHoldAsync(moved[0]), Is.Null);
    });

    [Test]
    public Task New_instance_should_grant_its_keys_while_only_the_others_have_the_report_of_a_member() =>
        TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] old = await cluster.StartFarmAsync(3);
        HolderView before = new(old[1].Node.All.View.Members);
        Task<TestHost> starting = cluster.StartWebAsync();
        await cluster.UntilAsync(() => cluster.Hosts.Count > old.Length, Seconds(1));
        cluster.CutOneWay(old[2], cluster.Hosts[^1]);
        TestHost added = await starting;
        string key = added.FindOwnedKeys().First(key => before.FindOwner(KeyHash.Of(key)) != old[2].Node.Id);

        Assert.That(await cluster.MeasureAsync(() => old[1].HoldAsync(key)), Is.LessThan(Seconds(1.2)));
    });

    [Test]
    public Task Member_that_closes_its_channel_slowly_should_not_delay_the_keys_of_a_new_instance() =>
        TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] old = await cluster.StartFarmAsync(2);
        TestHost closing = await cluster.StartAsync("closing");
        string channel = old[0].Node.All.View.Find(old[0].Node.Id)!.Groups
            .Select(static group => group.ToString())
            .Single(static name => name.StartsWith("holders1", StringComparison.Ordinal));
        await closing.Node.OpenChannelAsync(channel, new IgnoringReceiver());
        TestHost added = await cluster.StartWebAsync();
        HolderView view = new([.. added.Node.All.View.Members.Where(member => member.Id != closing.Node.Id)]);
        string key = Enumerable.Range(0, 99).Select(static i => $"jobs/{i}")
            .First(key => view.FindOwner(KeyHash.Of(key)) == added.Node.Id);

        Assert.That(await cluster.MeasureAsync(() => old[1].HoldAsync(key)), Is.LessThan(Seconds(0.1)));
    });

    [Test]
    public Task Free_key_of_a_starved_owner_should_be_late_but_not_fail() =>
        TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartFarmAsync(3);
        string[] keys = [.. hosts[0].FindOwnedKeys().Take(20)];
        hosts[0].Starve(Seconds(2));
        List<Task<string>> requests = [];

        foreach (string key in keys)
        {
            requests.Add(hosts[1].GetAsync($"/{key}/name"));
            await cluster.DelayAsync(Seconds(1));
        }

        Assert.That(await Task.WhenAll(requests), Is.All.EqualTo("web1"));
    });

    [Test]
    public Task Frozen_former_holder_should_not_delay_a_request() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartFarmAsync(3);
        string key = hosts[2].FindOwnedKey();
        using (await hosts[0].HoldAsync(key))
        {
            Assert.That(await hosts[1].GetAsync($"/{key}/name"), Is.EqualTo("web0"));
        }

        await cluster.DelayAsync(Seconds(1));
        cluster.Pause(hosts[0], Seconds(4));

        Assert.That(await cluster.MeasureAsync(() => hosts[1].GetAsync($"/{key}/name")), Is.LessThan(Seconds(0.1)));
    });

    [Test]
    public Task Gap_from_a_frozen_instance_should_delay_free_keys_for_a_second() =>
        TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartFarmAsync(3);
        string key = hosts[1].FindOwnedKey();
        cluster.Pause(hosts[0], Seconds(4));

        for (int gap = 0; gap < 20; gap++)
        {
            hosts[1].Get<RoutingParts>().Holders.Protocol!.OnGap(hosts[0].Node.Id);
        }

        Assert.That(
            (await cluster.MeasureAsync(() => hosts[2].HoldAsync(key))).TotalSeconds, Is.EqualTo(1).Within(0.1));
    });

    private sealed class IgnoringReceiver : IChannelReceiver
    {
        public void OnMessage(Member sender, ReadOnlyMemory<byte> message)
        {
        }

        public void OnGap(Member sender)
        {
        }

        public void OnMemberLost(Member member)
        {
        }
    }
}
