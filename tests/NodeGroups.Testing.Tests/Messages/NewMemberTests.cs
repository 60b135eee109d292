namespace NodeGroups.Testing.Tests;

/// <summary>What a member gets in its first moments.</summary>
internal sealed class NewMemberTests
{
    [Test]
    public Task New_member_should_get_the_last_message_of_the_one_that_it_replaces() =>
        TestCluster.RunManyAsync([1, 2, 3], static async cluster =>
        {
            Topic<int> topic = Topic.Create<int>("news");
            TestHost old = await cluster.StartAsync("old");
            IGroup oldGroup = await old.Node.JoinAsync("shop");
            await cluster.DelayAsync(Seconds(10));
            TestHost next = await cluster.StartAsync("next");
            await next.Node.JoinAsync("other");
            IGroup group = await next.Node.JoinAsync("shop");
            await using IAsyncEnumerator<Rumor<int>> news = group.Subscribe(topic).GetAsyncEnumerator();

            await oldGroup.GossipAsync(topic, 7);
            await cluster.StopAsync(old);

            await news.MoveNextAsync();
            Assert.That(news.Current.Value, Is.EqualTo(7));
        });
}
