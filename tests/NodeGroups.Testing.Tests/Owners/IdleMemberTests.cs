using NodeGroups.Owners;

namespace NodeGroups.Testing.Tests;

/// <summary>A member of the workers' group that does not run the jobs owns no keys.</summary>
public sealed class IdleMemberTests
{
    private static readonly RpcMethod<int, string> s_name = RpcMethod.Create<int, string>("name");

    [Test]
    public Task Publisher_should_own_no_keys([Values] bool joinsFirst) =>
        TestCluster.RunAsync(seed: 1, joinsFirst, static async (cluster, joinsFirst) =>
        {
            Crew crew = new(cluster);
            using IDisposable alone = cluster.Always(() => !crew.HasOverlap);
            TestHost publisher = await cluster.StartAsync("publisher");
            TestHost outsider = await cluster.StartAsync("outsider");
            if (joinsFirst)
            {
                await publisher.Node.JoinAsync(Crew.Group);
            }

            TestHost[] workers = [await crew.StartAsync("w1"), await crew.StartAsync("w2")];
            await cluster.UntilAsync(() => crew.IsSettled, within: Seconds(3));
            using IDisposable undisturbed = cluster.Always(() => crew.HasOneForEach);
            await publisher.Node.JoinAsync(Crew.Group);
            await cluster.DelayAsync(Seconds(15));

            foreach (TestHost worker in workers)
            {
                worker.Node.Handle(s_name, (_, _, _) => ValueTask.FromResult(worker.Name));
            }

            foreach ((INode worker, string key) in crew.Working.ToArray())
            {
                Assert.That(await publisher.Node.CallOwnerAsync(Crew.Group, key, s_name, 0), Is.EqualTo(worker.Name));
                Assert.That(await outsider.Node.CallOwnerAsync(Crew.Group, key, s_name, 0), Is.EqualTo(worker.Name));
            }

            Assert.That(outsider.Node.Groups.Names, Is.EqualTo(new GroupName[] { "all", "local", Crew.Group }));
            Assert.That(cluster.Transcript.FindWarningsAndErrors(), Is.Empty);
        });

    [Test]
    public Task Member_should_own_keys_only_while_it_runs_the_jobs() =>
        TestCluster.RunAsync(seed: 2, static async cluster =>
        {
            Crew crew = new(cluster) { StopTime = Seconds(5) };
            using IDisposable alone = cluster.Always(() => !crew.HasOverlap);
            await crew.StartManyAsync(2);
            TestHost late = await cluster.StartAsync("late");
            IGroup group = await late.Node.JoinAsync(Crew.Group);
            for (int round = 0; round < 2; round++)
            {
                await cluster.DelayAsync(Seconds(15));
                using CancellationTokenSource end = new();
                Task running = crew.RunAsync(late.Services, end.Token);
                await cluster.UntilAsync(() => crew.KeysOf(late).Length > 0 && crew.IsSettled, within: Seconds(6));

                await end.CancelAsync();
                await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                await cluster.UntilAsync(() => crew.IsSettled, within: Seconds(3));
                Assert.That(group.View.Members, Has.Count.EqualTo(3));
            }

            Assert.That(cluster.Transcript.FindWarningsAndErrors(), Is.Empty);
        });

    [Test]
    public Task Idle_member_should_not_count_for_the_minimum() => TestCluster.RunAsync(seed: 3, static async cluster =>
    {
        Crew crew = new(cluster) { Options = new OwnerOptions { MinimumMembers = 2 } };
        TestHost idle = await cluster.StartAsync("idle");
        await idle.Node.JoinAsync(Crew.Group);
        TestHost first = await crew.StartAsync("w1");
        await cluster.DelayAsync(Seconds(15));
        Assert.That(crew.Working, Is.Empty);

        TestHost second = await crew.StartAsync("w2");
        await cluster.UntilAsync(() => crew.IsSettled, within: Seconds(3));

        // The idle member reaches both workers, so they stay in each other's view.
        cluster.Cut(first, second);
        await cluster.UntilAsync(() => !crew.Working.Any(), within: Seconds(8));
    });

    [Test]
    public Task Silent_idle_member_should_delay_no_hand_over() => TestCluster.RunAsync(seed: 4, static async cluster =>
    {
        Crew crew = new(cluster);
        TestHost[] workers = await crew.StartManyAsync(3);
        TestHost idle = await cluster.StartAsync("idle");
        await idle.Node.JoinAsync(Crew.Group);

        cluster.Pause(idle, Seconds(6));
        _ = cluster.StopAsync(workers[0]);
        await cluster.UntilAsync(() => crew.IsSettled, within: Seconds(3));
    });

    /// <summary>Each job has its own name, so that the idle member has the highest weight for some.</summary>
    [Test]
    public Task Single_job_should_not_wait_for_an_idle_member() => TestCluster.RunAsync(seed: 5, static async cluster =>
    {
        TestHost[] hosts = [await cluster.StartAsync("idle"), await cluster.StartAsync("w1")];
        List<(string Host, string Job)> runs = [];
        string[] jobs = Crew.Keys[..8];
        foreach (string job in jobs)
        {
            await hosts[0].Node.JoinAsync(job);
        }

        await cluster.DelayAsync(Seconds(1));
        RunAll(hosts[1]);
        await cluster.UntilAsync(() => runs.Count == jobs.Length, within: Seconds(3));

        // A member that has joined for another purpose takes no job either.
        RunAll(hosts[0]);
        await cluster.DelayAsync(Seconds(100));
        Assert.That(runs.Select(static run => run.Host), Has.Exactly(jobs.Length).Items.And.All.EqualTo("w1"));

        void RunAll(TestHost host) => Array.ForEach(jobs, job => _ = host.Node.RunOnOneAsync(job, stop =>
        {
            runs.Add((host.Name, job));
            return Task.Delay(Timeout.Infinite, stop);
        }));
    });

    [Test]
    public Task Failing_worker_should_not_resign_in_favour_of_an_idle_member() =>
        TestCluster.RunAsync(seed: 6, static async cluster =>
        {
            TestHost idle = await cluster.StartAsync("idle");
            IGroup group = await idle.Node.JoinAsync(Crew.Group);
            TestHost worker = await cluster.StartAsync("w1");
            _ = worker.Node.RunOwnedAsync(Crew.Group, Crew.Keys, static (_, _) => throw new IOException("No mail."));
            await cluster.UntilAsync(() => group.View.Members.Count == 2);

            using IDisposable stays = cluster.Always(() => group.View.Members.Count == 2);
            await cluster.DelayAsync(Seconds(60));
            Assert.That(worker.Node.GetStatus().FailingWork, Is.Not.Empty);
            Assert.That(cluster.Transcript, Has.None.Contains("hand them over"));
        });
}
