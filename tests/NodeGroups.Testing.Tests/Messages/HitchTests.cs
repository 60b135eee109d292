namespace NodeGroups.Testing.Tests;

/// <summary>A publisher that no member answers for some seconds.</summary>
internal sealed class HitchTests
{
    [TestCase(3, 4_000, 30_000, 2_500_000, 200)]
    [TestCase(3, 2_000, 30_000, 2_500_000, 0)]
    [TestCase(2, 2_000, 30_000, 125_000_000, 200)]
    [TestCase(3, 40_000, 1_000, 12_500_000, 200)]
    [TestCase(6, 2_000, 30_000, 12_500_000, 200, Category = SoakAttribute.Categories)]
    [Sweep(HasDistinctCases = true)]
    public Task Export_should_lose_nothing_when_the_publishers_network_is_down_for_three_seconds(
        int members, int count, int bytes, int upload, int before) =>
        TestCluster.RunAsync(1, (members, count, bytes, upload, before), static async (cluster, given) =>
        {
            Listener[] all = await Listener.StartManyAsync(cluster, given.members);
            Array.ForEach(all, one => one.Host.UploadLimit = given.upload);
            await all[0].PublishAsync(given.before, given.bytes);

            cluster.Cut([all[0].Host], all[1..].Select(static one => one.Host));
            Task export = all[0].PublishAsync(given.count - given.before, given.bytes);
            await cluster.DelayAsync(Seconds(3));
            cluster.Heal();

            await export;
            await cluster.UntilAsync(() => all.All(one => one.Received + one.Subscription.Lost == given.count));
            Assert.That(all.Select(static one => one.Subscription.Lost), Is.All.Zero);
        });

    [Test]
    public Task Export_should_continue_when_the_only_other_member_is_declared_dead() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Listener[] all = await Listener.StartManyAsync(cluster, 2);
            await all[0].PublishAsync(100, bytes: 30_000);
            cluster.Crash(all[1].Host);

            TimeSpan time = await cluster.MeasureAsync(() => all[0].PublishAsync(2_000, bytes: 30_000));

            Assert.That(all[0].Group.View.Members, Has.Count.EqualTo(1));
            Assert.That(time, Is.LessThan(Seconds(15)));
        });
}
