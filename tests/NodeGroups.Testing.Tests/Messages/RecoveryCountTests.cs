namespace NodeGroups.Testing.Tests;

/// <summary>The messages that the status and the live page call recovered.</summary>
internal sealed class RecoveryCountTests
{
    private static readonly Topic<int> s_numbers = Topic.Create<int>("numbers");

    [Test]
    public Task Only_messages_that_a_member_has_missed_should_count() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost publisher = await cluster.StartAsync("publisher");
        await PublishAsync(50);
        TestHost late = await cluster.StartAsync("late");
        await PublishAsync(50);
        Assert.That(publisher.Node.GetStatus().Totals.PayloadsRepaired, Is.AtLeast(50), "The history was fetched.");
        Assert.That(CountRecovered(), Is.Zero);

        cluster.Loss = 1;
        await PublishAsync(3);
        cluster.Loss = 0;
        await cluster.DelayAsync(TimeSpan.FromSeconds(5));

        Assert.That(CountRecovered(), Is.EqualTo(3));
        ClusterStatus status = await publisher.Node.GetClusterStatusAsync();
        Assert.That(status.Groups.Sum(static group => group.RumorsRepaired), Is.EqualTo(3));

        long CountRecovered() => late.Node.GetStatus().HeldGroups.Sum(static group => group.RumorsRepaired);

        async Task PublishAsync(int count)
        {
            for (int number = 0; number < count; number++)
            {
                await publisher.Node.All.GossipAsync(s_numbers, number);
                await cluster.DelayAsync(TimeSpan.FromSeconds(0.1));
            }
        }
    });
}
