namespace NodeGroups.Testing.Tests;

/// <summary>All publishers restart, while a member such as a proxy keeps their messages until these expire.</summary>
internal sealed class RestartOfAllTests
{
    private static readonly Topic<int> s_news = Topic.Create<int>("news");

    /// <summary>New nodes that are busy compare digests with each other while each has only a part of the history.</summary>
    [Test]
    [Soak]
    public Task History_that_expires_during_the_start_should_not_count_as_lost() =>
        TestCluster.RunManyAsync(Enumerable.Range(1, 40), static async cluster =>
        {
            TestHost proxy = await cluster.StartAsync("proxy");
            TestHost[] old = [.. (await cluster.StartManyAsync(5)).Except([proxy])];
            for (int i = 0; i < 1300; i++)
            {
                await old[i % old.Length].Node.All.GossipAsync(s_news, i);
                await cluster.DelayAsync(Seconds(0.05));
            }

            await Task.WhenAll(old.Select(cluster.StopAsync));
            await cluster.DelayAsync(Seconds(3));
            proxy.Lag = Seconds(cluster.Random.NextDouble() * 0.5);
            await Task.WhenAll(old.Select(async host =>
            {
                await Task.Delay(Seconds(cluster.Random.NextDouble() * 3), cluster.Clock);
                Task starting = cluster.RestartAsync(host);
                host.Lag = Seconds(cluster.Random.NextDouble() * 0.1);
                await starting;
            }));
            await cluster.DelayAsync(Seconds(70));

            Assert.That(cluster.FindEvents(EventIds.RumorLost), Is.Empty);
        });
}
