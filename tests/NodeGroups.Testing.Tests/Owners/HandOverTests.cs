using NodeGroups.Owners;

namespace NodeGroups.Testing.Tests;

/// <summary>Work moves between members soon, and without overlap unless something fails.</summary>
public sealed class HandOverTests
{
    [Test]
    public Task Work_should_move_within_three_seconds() => TestCluster.RunAsync(seed: 1, static async cluster =>
    {
        Crew crew = new(cluster);
        using IDisposable alone = cluster.Always(() => !crew.HasOverlap);
        TestHost[] hosts = await crew.StartManyAsync(4);
        string[] keys = crew.KeysOf(hosts[1]);
        Assert.That(keys, Is.Not.Empty);

        crew.Kill(hosts[1]);
        await cluster.DelayAsync(Seconds(2));
        Assert.That(crew.Working.Count(), Is.EqualTo(Crew.Keys.Length - keys.Length), "only its keys rest");
        await cluster.UntilAsync(() => crew.IsSettled, within: Seconds(1));

        await cluster.RestartAsync(hosts[1]);
        await cluster.UntilAsync(() => crew.KeysOf(hosts[1]).SequenceEqual(keys), within: Seconds(3));

        Task stopping = cluster.StopAsync(hosts[1]);
        await cluster.DelayAsync(Seconds(3));
        Assert.That((stopping.IsCompletedSuccessfully, crew.IsSettled), Is.EqualTo((true, true)));
    });

    /// <summary>A refuted suspicion lengthens the next one, but less than a full link does.</summary>
    [Test]
    public Task Work_should_move_in_time_after_false_suspicions() => TestCluster.RunAsync(seed: 1, static async cluster =>
    {
        Crew crew = new(cluster);
        TestHost[] hosts = await crew.StartManyAsync(4);
        TestHost owner = hosts[0];
        TestHost[] others = hosts[1..];
        await cluster.DelayAsync(Seconds(30));

        cluster.Cut([owner], others);
        await cluster.UntilAsync(() => AllFindOwner(MemberStatus.Suspect));
        cluster.Heal();
        await cluster.UntilAsync(() => AllFindOwner(MemberStatus.Alive) && crew.IsSettled);
        Assert.That(crew.KeysOf(owner), Is.Not.Empty);

        crew.Crash(owner);
        await cluster.UntilAsync(() => crew.IsSettled, within: Seconds(20));

        // It throws if the suspicion has ended in a removal.
        bool AllFindOwner(MemberStatus status) =>
            others.All(host => host.Node.All.View.Members.Single(member => member.Id == owner.Node.Id).Status == status);
    });

    [Test]
    public Task Slow_work_should_never_overlap() => TestCluster.RunAsync(seed: 2, static async cluster =>
    {
        Crew crew = new(cluster) { StopTime = Seconds(10) };
        using IDisposable alone = cluster.Always(() => !crew.HasOverlap);
        TestHost[] hosts = await crew.StartManyAsync(2);

        // The later ones take keys from members that never started them, while the first two are still stopping.
        for (int i = 3; i <= 6; i++)
        {
            await crew.StartAsync($"w{i}");
            await cluster.DelayAsync(Seconds(1));
        }

        await cluster.UntilAsync(() => crew.IsSettled, within: Seconds(10));

        // A member gets its keys back while its own work on them is still stopping.
        TestHost brief = await crew.StartAsync("brief");
        await cluster.DelayAsync(Seconds(1));
        await cluster.StopAsync(brief);
        await cluster.DelayAsync(Seconds(11));
        Assert.That(crew.IsSettled);

        await cluster.StopAsync(hosts[0]);
        await cluster.UntilAsync(() => crew.IsSettled, within: Seconds(3));

        // No token ends this work: the node has to.
        TestHost plain = await cluster.StartAsync("plain");
        Task running = crew.RunAsync(plain.Services, CancellationToken.None);
        await cluster.UntilAsync(() => crew.KeysOf(plain).Length > 0 && crew.IsSettled);
        TimeSpan disposal = await cluster.MeasureAsync(() => plain.Node.DisposeAsync().AsTask());
        await running;
        await cluster.UntilAsync(() => crew.IsSettled, within: Seconds(3));

        Assert.That(disposal, Is.InRange(Seconds(10), Seconds(11)));
        Assert.That(cluster.Transcript.FindWarningsAndErrors(), Is.Empty);
    });

    [Test]
    public Task Waiting_should_have_limits() => TestCluster.RunAsync(seed: 3, static async cluster =>
    {
        Crew crew = new(cluster) { StopTime = Seconds(45) };
        TestHost[] hosts = await crew.StartManyAsync(2);
        await crew.StartAsync("w3");
        TimeSpan waited = await cluster.MeasureAsync(() => cluster.UntilAsync(() => crew.HasOverlap));
        Assert.That(waited, Is.InRange(Seconds(30), Seconds(31)));
        await cluster.UntilAsync(() => crew.IsSettled);
        Assert.That(
            cluster.Transcript,
            Has.Some.Contains("is still running 30 seconds").And.Some.Contains("did not report the job as stopped"));

        // The two stay in each other's view, as a third member reaches both.
        crew.StopTime = TimeSpan.Zero;
        TestHost fourth = await crew.StartAsync("w4");
        await cluster.DelayAsync(Seconds(3));
        cluster.Cut(hosts[0], hosts[1]);
        await cluster.StopAsync(fourth);
        await cluster.UntilAsync(() => crew.IsSettled, within: Seconds(6));
    });

    [Test]
    public Task Only_the_greater_side_of_a_cut_should_work() => TestCluster.RunAsync(seed: 4, static async cluster =>
    {
        Crew crew = new(cluster) { Options = new OwnerOptions { MinimumMembers = 3 } };
        TestHost[] hosts = await crew.StartManyAsync(5);

        cluster.Cut(hosts[..2], hosts[2..]);
        await cluster.UntilAsync(() => crew.KeysOf(hosts[0]).Length == 0, within: Seconds(20));
        Assert.That(hosts[0].Node.Groups.Get(Crew.Group).Members, Has.Count.GreaterThan(2), "suspicion is enough");
        await cluster.UntilAsync(
            () => hosts[2..].Sum(host => crew.KeysOf(host).Length) == Crew.Keys.Length && crew.IsSettled,
            within: Seconds(15));

        using IDisposable alone = cluster.Always(() => !crew.HasOverlap);
        await cluster.DelayAsync(Seconds(30));
        cluster.Heal();
        await cluster.UntilAsync(() => hosts.All(host => crew.KeysOf(host).Length > 0) && crew.IsSettled);
    });

    [Test]
    public Task Node_that_was_paused_in_a_cut_should_stop_although_it_suspects_no_one() =>
        TestCluster.RunManyAsync([1, 2, 3], static async cluster =>
        {
            Crew crew = new(cluster) { Options = new OwnerOptions { MinimumMembers = 3 } };
            TestHost[] hosts = await crew.StartManyAsync(5);

            cluster.Cut(hosts[..1], hosts[1..]);
            cluster.Pause(hosts[0], Seconds(4));
            await cluster.DelayAsync(Seconds(4));

            await cluster.UntilAsync(() => crew.KeysOf(hosts[0]).Length == 0, within: Seconds(8));
            cluster.Heal();
            await cluster.UntilAsync(() => crew.KeysOf(hosts[0]).Length > 0 && crew.IsSettled, within: Seconds(20));
        });
}
