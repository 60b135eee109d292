using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Testing.Tests;

/// <summary>Instances that share a seeds folder form one cluster, which has no other nodes.</summary>
[OwnProcess]
internal sealed class SecondClusterTests
{
    private static readonly NodeAddress s_own = NodeAddress.Loopback(7400);
    private static readonly NodeAddress s_other = NodeAddress.Loopback(7401);

    [Test]
    public Task Node_should_not_start_while_a_node_runs_in_another_container([Values] bool hasSamePort) =>
        TestCluster.RunAsync(1, hasSamePort, static async (cluster, hasSamePort) =>
        {
            await UnreachableNode.StartAsync(cluster, hasSamePort ? s_own : s_other, showsLock: true);

            // A platform starts the instance again, which must fail again.
            foreach (string name in (string[])["first", "second"])
            {
                Exception? failure = await FindFailureAsync(StartAsync(cluster, name, s_own));

                Assert.That(
                    failure, Is.TypeOf<JoinFailedException>().With.Message.Match("loopback address.* set Listen"));
            }
        });

    [Test]
    public Task Nodes_that_are_kept_out_should_not_form_a_cluster_with_each_other(
        [Values(0, 0.3, 7)] double secondsApart, [Values(1, 2, 3)] int seed) =>
        TestCluster.RunAsync(seed, secondsApart, static async (cluster, secondsApart) =>
        {
            await UnreachableNode.StartAsync(cluster, s_other, showsLock: true);

            Exception?[] failures = await Task.WhenAll(Enumerable.Range(0, 3).Select(async i =>
            {
                await cluster.DelayAsync(Seconds(i * secondsApart));
                return await FindFailureAsync(StartAsync(cluster, $"web{i}"));
            }));

            Assert.That(failures, Is.All.TypeOf<JoinFailedException>());
        });

    [Test]
    public Task First_node_should_start_although_an_unreachable_node_registers_meanwhile() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            // The silent address keeps the first node waiting.
            cluster.Crash(await StartAsync(cluster, "crashed"));
            await cluster.DelayAsync(Seconds(25));
            Task<TestHost> first = StartAsync(cluster, "first", s_own);
            await cluster.DelayAsync(Seconds(1));

            await UnreachableNode.StartAsync(cluster, s_other, showsLock: true);

            Assert.That(await FindFailureAsync(first), Is.Null);
        });

    [Test]
    public Task Node_should_start_soon_after_the_unreachable_node_has_ended(
        [Values] bool hasSamePort, [Values] bool isKilled) =>
        TestCluster.RunAsync(1, (hasSamePort, isKilled), static async (cluster, given) =>
        {
            UnreachableNode old =
                await UnreachableNode.StartAsync(cluster, given.hasSamePort ? s_own : s_other, showsLock: true);
            Task<TestHost> starting = StartAsync(cluster, "next", s_own);
            await cluster.DelayAsync(Seconds(2));
            Assert.That(starting.IsCompleted, Is.False);

            await old.EndAsync(given.isKilled);

            Assert.That(await cluster.MeasureAsync(() => starting), Is.LessThan(Seconds(1.1)));
            await cluster.DelayAsync(Seconds(120));
            Assert.That((await starting).Node.GetHealth().IsReady);
        });

    [Test]
    public Task Lock_of_a_failed_machine_should_not_fail_the_startup([Values] bool hasSamePort) =>
        TestCluster.RunAsync(1, hasSamePort, static async (cluster, hasSamePort) =>
        {
            (await UnreachableNode.StartAsync(cluster, hasSamePort ? s_own : s_other, showsLock: true)).StopWriting();

            Assert.That(await cluster.MeasureAsync(() => StartAsync(cluster, "next", s_own)), Is.LessThan(Seconds(26)));
        });

    [Test]
    public void Younger_node_should_stop_its_application_once_a_file_without_a_lock_is_written_again(
        [Values] bool hasSamePort)
    {
        TestClusterException? failure = Assert.ThrowsAsync<TestClusterException>(() =>
            TestCluster.RunAsync(1, hasSamePort, static async (cluster, hasSamePort) =>
            {
                await UnreachableNode.StartAsync(cluster, hasSamePort ? s_own : s_other, showsLock: false);
                await cluster.DelayAsync(Seconds(3));
                TimeSpan startup = await cluster.MeasureAsync(() => StartAsync(cluster, "younger", s_own));
                Assert.That(startup, Is.LessThan(Seconds(0.05)));
                await cluster.DelayAsync(Seconds(22));
            }));

        Assert.That(failure?.Cause, Does.Match("(?s)younger.*JoinFailedException.*second cluster.*loopback address"));
    }

    [Test]
    public Task Node_should_keep_running_after_a_file_without_a_lock_was_written_for_the_last_time(
        [Values] bool hasSamePort) =>
        TestCluster.RunAsync(1, hasSamePort, static async (cluster, hasSamePort) =>
        {
            (await UnreachableNode.StartAsync(cluster, hasSamePort ? s_own : s_other, showsLock: false)).StopWriting();

            TestHost next = await StartAsync(cluster, "next", s_own);
            await cluster.DelayAsync(Seconds(120));

            Assert.That(next.Node.GetHealth().IsReady);
            Assert.That(cluster.Transcript.FindWarningsAndErrors(), Is.Empty);
        });

    [Test]
    public Task Older_node_should_keep_running([Values] bool hasSamePort) =>
        TestCluster.RunAsync(1, hasSamePort, static async (cluster, hasSamePort) =>
        {
            // The file of a killed node at the same address must not make the later node look older.
            NodeAddress address = hasSamePort ? s_own : s_other;
            (await UnreachableNode.StartAsync(cluster, address, showsLock: false)).StopWriting();
            TestHost older = await StartAsync(cluster, "older", s_own);

            await UnreachableNode.StartAsync(cluster, address, showsLock: false);
            await cluster.DelayAsync(Seconds(120));

            Assert.That(older.Node.GetHealth().IsReady);
        });

    [Test]
    public Task Stray_node_should_not_stop_a_rolling_deployment([Values] bool showsLock) =>
        TestCluster.RunAsync(1, showsLock, static async (cluster, showsLock) =>
        {
            TestHost running = await StartAsync(cluster, "web0", s_own);
            await UnreachableNode.StartAsync(cluster, s_other, showsLock);
            for (int i = 1; i <= 3; i++)
            {
                TimeSpan before = cluster.Elapsed;
                TestHost next = await StartAsync(cluster, $"web{i}", NodeAddress.Loopback(7500 + i));
                Assert.That(cluster.Elapsed - before, Is.LessThan(Seconds(0.05)));
                await cluster.StopAsync(running);
                await cluster.DelayAsync(Seconds(60));

                running = next;
                Assert.That(running.Node.GetHealth().IsReady);
            }
        });

    [Test]
    public Task Node_that_listens_on_the_network_should_wait_for_an_older_node_on_loopback_to_connect() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            await UnreachableNode.StartAsync(cluster, s_other, showsLock: false);

            TestHost next = await StartAsync(cluster, "next");
            await cluster.DelayAsync(Seconds(60));

            Assert.That(next.Node.GetHealth().IsReady);
        });

    [Test]
    public Task Killed_nodes_should_restart_together_at_their_addresses() =>
        TestCluster.RunManyAsync([1, 2, 3], static async cluster =>
        {
            TestHost[] hosts = await Task.WhenAll(Enumerable.Range(0, 4).Select(i => StartAsync(cluster, $"web{i}")));
            Array.ForEach(hosts, cluster.Kill);

            await Task.WhenAll(hosts.Select(async host =>
            {
                await cluster.DelayAsync(Seconds(0.01 * cluster.Random.NextDouble()));
                await cluster.RestartAsync(host);
            }));

            await cluster.UntilAsync(() => hosts.All(static host => host.Node.All.View.Members.Count == 4), Seconds(2));
        });

    [Test]
    public Task Unrelated_node_at_a_listed_address_should_stay_outside([Values(0, 1, 30)] int secondsUntilReuse) =>
        TestCluster.RunAsync(1, secondsUntilReuse, static async (cluster, secondsUntilReuse) =>
        {
            TestHost survivor = await StartAsync(cluster, "survivor");
            TestHost killed = await StartAsync(cluster, "killed");
            await cluster.DelayAsync(Seconds(25));
            cluster.Kill(killed);
            await cluster.DelayAsync(Seconds(secondsUntilReuse));

            TestHost unrelated = await cluster.StartAsync(
                "unrelated", configure: null, new TestHostSetup { KeepsSeeds = true, Address = killed.Address });
            using IDisposable staysAlone = cluster.Always(() => unrelated.Node.All.View.Members.Count == 1);
            await cluster.DelayAsync(Seconds(5));
            await StartAsync(cluster, "next");
            await cluster.DelayAsync(Seconds(120));

            Assert.That(
                survivor.Node.All.View.Members.Select(static one => one.Name), Is.EquivalentTo(["survivor", "next"]));
        });

    private static Task<TestHost> StartAsync(TestCluster cluster, string name, NodeAddress? address = null) =>
        cluster.StartAsync(
            name,
            static host => host.Services.AddNodeGroups(static options => options.SeedsFolder = "/shared"),
            new TestHostSetup { KeepsSeeds = true, Address = address });

    private static async Task<Exception?> FindFailureAsync(Task task)
    {
        await task.ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return task.Exception?.InnerException;
    }

    /// <summary>A node in another container. It uses the folder, but nothing listens at its address.</summary>
    private sealed class UnreachableNode(SeedFolderEntry entry, ITimer timer)
    {
        public static async Task<UnreachableNode> StartAsync(TestCluster cluster, NodeAddress address, bool showsLock)
        {
            TestHost container = await cluster.StartAsync(
                $"container{cluster.Hosts.Count}", configure: null, new TestHostSetup { KeepsSeeds = true });
            ISharedDisk disk = container.Get<StartPlan>().Platform.SharedDisk;
            SeedFolder folder = new(disk, "/shared", "default");
            SeedFolderEntry entry = new(folder, new Peer(container.Node.Id, address), Seconds(10));
            await WriteAsync();
            ITimer timer = cluster.Clock.CreateTimer(_ => WriteAsync(), null, Seconds(10), Seconds(10));
            return new UnreachableNode(entry, timer);

            Task WriteAsync() => showsLock
                ? entry.FindAsync(CancellationToken.None).AsTask()
                : Task.FromResult(folder.Write(address, container.Node.Id));
        }

        /// <summary>Ends like a machine that has failed, whose lock the file server keeps.</summary>
        public void StopWriting() => timer.Dispose();

        public Task EndAsync(bool isKilled)
        {
            StopWriting();
            entry.Release();
            return isKilled ? Task.CompletedTask : entry.RemoveAsync();
        }
    }
}
