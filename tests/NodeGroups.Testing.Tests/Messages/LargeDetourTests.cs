namespace NodeGroups.Testing.Tests;

/// <summary>A large message goes around a broken link between its publisher and a member.</summary>
public sealed class LargeDetourTests
{
    private const int Messages = 10;

    public enum Break
    {
        BothWays,
        FromPublisher,
        ToPublisher,
    }

    [TestCase(6, 100_000, Break.BothWays)]
    [TestCase(6, 100_000, Break.FromPublisher)]
    [TestCase(6, 100_000, Break.ToPublisher)]
    [TestCase(3, 100_000, Break.BothWays)]
    [TestCase(3, 100_000, Break.ToPublisher)]
    [TestCase(6, 2_000_000, Break.BothWays)]
    [TestCase(3, 2_000_000, Break.FromPublisher)]
    [TestCase(20, 100_000, Break.BothWays)]
    [TestCase(64, 100_000, Break.BothWays, Category = SoakAttribute.Categories)]
    [Sweep(HasDistinctCases = true)]
    [Seeds]
    public Task Member_should_get_each_message_within_seven_seconds(int members, int bytes, Break fault) =>
        Seeded.RunAsync([1, 2, 3, 4, 5], (members, bytes, fault), static async (cluster, given) =>
        {
            cluster.CutsEndConnections = cluster.Seed % 2 == 0;
            Listener[] all = await Listener.StartManyAsync(cluster, given.members);
            BreakLink(cluster, all[0].Host, all[1].Host, given.fault);

            for (int sent = 1; sent <= Messages; sent++)
            {
                Task pause = cluster.DelayAsync(Seconds(10));
                await all[0].PublishAsync(1, given.bytes);
                await cluster.UntilAsync(() => all.All(one => one.Received == sent), Seconds(7));
                await pause;
            }

            Assert.That(all.Select(static one => one.Subscription.Lost), Is.All.Zero);
        });

    [Test]
    [Category("Slow")]
    [Seeds]
    public Task Member_should_keep_up_with_a_stream([Values] Break fault) =>
        Seeded.RunAsync([1, 2, 3], fault, static async (cluster, fault) =>
        {
            const int Count = 60;
            Listener[] all = await Listener.StartManyAsync(cluster, 6);
            BreakLink(cluster, all[0].Host, all[1].Host, fault);

            await all[0].PublishAsync(Count, 100_000);

            await cluster.UntilAsync(() => all.All(static one => one.Received == Count), Seconds(7));
        });

    private static void BreakLink(TestCluster cluster, TestHost publisher, TestHost member, Break fault)
    {
        if (fault != Break.ToPublisher)
        {
            cluster.CutOneWay(publisher, member);
        }

        if (fault != Break.FromPublisher)
        {
            cluster.CutOneWay(member, publisher);
        }
    }
}
