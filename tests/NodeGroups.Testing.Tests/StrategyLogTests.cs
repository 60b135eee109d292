namespace NodeGroups.Testing.Tests;

/// <summary>The log of a strategy that throws for every message is limited, and counts what it suppresses.</summary>
public sealed class StrategyLogTests
{
    private static readonly Topic<int> s_news = Topic.Create<int>("news");

    [Test]
    public Task Log_should_count_the_failures_that_it_suppresses([Values] bool stopsAtOnce) =>
        TestCluster.RunAsync(seed: 1, stopsAtOnce, static async (cluster, stopsAtOnce) =>
        {
            TestHost host = await cluster.StartAsync("w1");
            GossipStrategy strategy = GossipStrategies.Custom("faulty", static () => new FaultyStrategy());
            IGroup group = await host.Node.JoinAsync("orders", new GroupOptions { Strategy = strategy });
            for (int i = 0; i < 25; i++)
            {
                await group.GossipAsync(s_news, i);
            }

            await (stopsAtOnce ? cluster.StopAsync(host) : cluster.DelayAsync(Seconds(5)));

            Assert.That(cluster.Transcript, Has.Exactly(10).Contains("A gossip strategy failed"));
            Assert.That(cluster.Transcript, Has.One.Contains("15 similar messages about StrategyFailed"));
        });

    private sealed class FaultyStrategy : IGossipStrategy
    {
        public void OnRumor(in RumorHeader rumor, IGossipContext context) => throw new InvalidDataException();
    }
}
