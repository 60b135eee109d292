using Microsoft.Extensions.DependencyInjection;
using PresenceSample;

namespace NodeGroups.Testing.Tests;

/// <summary>The reads and events of the sample Presence. "+ada" is a join, and "-ada" a leave.</summary>
[Parallelizable(ParallelScope.Children)]
public sealed class PresenceSampleTests
{
    private const string Lobby = "lobby";

    [Test]
    public Task Kill_should_remove_only_the_users_without_another_connection() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            (TestHost one, TestHost two, TestHost three) = await StartThreeAsync(cluster);

            cluster.Kill(two);
            await cluster.DelayAsync(Seconds(2));

            Expect([one, three], users: "ada eve", events: "-bob");
        });

    [Test]
    public Task Shutdown_should_remove_only_the_users_without_another_connection() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            (TestHost one, TestHost two, TestHost three) = await StartThreeAsync(cluster);
            PresenceTracker stopped = Tracker(two);

            await cluster.StopAsync(two);

            // Connections can close after the channel.
            stopped.Leave(VisitOf(two, "bob"));
            await cluster.DelayAsync(Seconds(0.1));

            Expect([one, three], users: "ada eve", events: "-bob");
            Assert.That(cluster.Transcript.FindWarningsAndErrors(), Is.Empty);
        });

    /// <summary>After 90 seconds, the channel has dropped the queued changes.</summary>
    [Test]
    public Task Frozen_instance_should_get_its_users_back_and_catch_up([Values(16, 90)] int seconds) =>
        TestCluster.RunAsync(1, seconds, static async (cluster, seconds) =>
        {
            (TestHost one, TestHost two, TestHost three) = await StartThreeAsync(cluster);

            cluster.Pause(two, Seconds(seconds));
            await cluster.DelayAsync(Seconds(1));
            Tracker(one).Join(VisitOf(one, "joe"));
            await cluster.DelayAsync(Seconds(14));
            Expect([one, three], users: "ada eve joe", events: "+joe -bob");
            Tracker(three).Leave(VisitOf(three, "eve"));
            await cluster.DelayAsync(Seconds(seconds - 15 + 5));

            Expect([one, three], users: "ada bob joe", events: "-eve +bob");
            Expect([two], users: "ada bob joe", events: "-eve +joe");
        });

    [Test]
    public Task Partition_should_end_with_the_changes_of_both_sides() => TestCluster.RunAsync(1, static async cluster =>
    {
        cluster.CutsEndConnections = true;
        (TestHost one, TestHost two, TestHost three) = await StartThreeAsync(cluster);

        cluster.Cut([two], [one, three]);
        await cluster.DelayAsync(Seconds(90));
        Expect([one, three], users: "ada eve", events: "-bob");
        Expect([two], users: "ada bob", events: "-eve");
        Tracker(two).Leave(VisitOf(two, "bob"));
        Tracker(two).Join(VisitOf(two, "joe"));
        cluster.Heal();
        await cluster.DelayAsync(Seconds(30));

        Expect([one, three], users: "ada eve joe", events: "+joe");
        Expect([two], users: "ada eve joe", events: "-bob +joe +eve");
    });

    [Test]
    public Task Late_instance_should_get_all_users_and_add_its_own() => TestCluster.RunAsync(1, static async cluster =>
    {
        (TestHost one, TestHost two, TestHost three) = await StartThreeAsync(cluster);

        TestHost late = await StartAsync(cluster, "late", "joe");
        await cluster.DelayAsync(Seconds(0.1));

        Expect([one, two, three], users: "ada bob eve joe", events: "+joe");
        Expect([late], users: "ada bob eve joe", events: "+ada +bob +eve +joe");
    });

    [Test]
    public Task User_should_leave_a_room_with_the_last_connection() => TestCluster.RunAsync(1, static async cluster =>
    {
        (TestHost one, TestHost two, TestHost three) = await StartThreeAsync(cluster);
        Visit secondTab = new(Lobby, "ada", "second tab");
        Tracker(one).Join(secondTab);

        Tracker(one).Leave(VisitOf(one, "ada"));
        Tracker(two).Leave(VisitOf(two, "ada"));
        await cluster.DelayAsync(Seconds(0.1));
        Expect([one, two, three], users: "ada bob eve", events: "");

        Tracker(one).Leave(secondTab);
        await cluster.DelayAsync(Seconds(0.1));
        Expect([one, two, three], users: "bob eve", events: "-ada");

        Tracker(one).Join(secondTab with { Room = "kitchen" });
        await cluster.DelayAsync(Seconds(0.1));
        Expect([one, two, three], users: "bob eve", events: "+ada");
        Assert.That(Tracker(three).GetUsers("kitchen"), Is.EqualTo(["ada"]));
    });

    private static PresenceTracker Tracker(TestHost host) => host.Get<PresenceTracker>();

    private static Visit VisitOf(TestHost host, string user) => new(Lobby, user, $"{user} at {host.Name}");

    /// <summary>Starts three instances. Ada is on the first two.</summary>
    private static async Task<(TestHost, TestHost, TestHost)> StartThreeAsync(TestCluster cluster)
    {
        TestHost one = await StartAsync(cluster, "one", "ada");
        TestHost two = await StartAsync(cluster, "two", "ada", "bob");
        TestHost three = await StartAsync(cluster, "three", "eve");
        await cluster.DelayAsync(Seconds(5));
        Expect([one, two, three], users: "ada bob eve", events: "+ada +bob +eve");
        return (one, two, three);
    }

    private static async Task<TestHost> StartAsync(TestCluster cluster, string name, params string[] users)
    {
        TestHost host = await cluster.StartAsync(name, static builder => builder.Services
            .AddSingleton<PresenceTracker>()
            .AddHostedService(static services => services.GetRequiredService<PresenceTracker>()));
        Array.ForEach(users, user => Tracker(host).Join(VisitOf(host, user)));
        return host;
    }

    /// <summary>Checks the lobby of each host, and its events since the last check, in any order.</summary>
    private static void Expect(TestHost[] hosts, string users, string events)
    {
        foreach (TestHost host in hosts)
        {
            List<string> seen = [];
            while (Tracker(host).Changes.TryRead(out PresenceChange? change))
            {
                seen.Add($"{(change.IsOnline ? '+' : '-')}{change.User}");
            }

            Assert.That(string.Join(' ', Tracker(host).GetUsers(Lobby)), Is.EqualTo(users), host.Name);
            Assert.That(seen, Is.EquivalentTo(events.Split(' ', StringSplitOptions.RemoveEmptyEntries)), host.Name);
        }
    }
}
