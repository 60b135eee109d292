namespace NodeGroups.Testing.Tests;

/// <summary>An application that calls <c>GossipAsync</c> without <c>await</c>.</summary>
internal sealed class UnawaitedPublicationTests
{
    private static readonly Topic<int> s_numbers = Topic.Create<int>("numbers");

    [Test]
    public Task Publication_beyond_the_limit_should_name_the_group_and_the_remedy() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost[] hosts = await cluster.StartManyAsync(2);
            cluster.Pause(hosts[1], Seconds(2));

            Task[] calls =
                [.. Enumerable.Range(0, 50_000).Select(n => hosts[0].Node.All.GossipAsync(s_numbers, n).AsTask())];
            await cluster.UntilAsync(() => calls[^1].IsCompleted);

            Assert.That(
                calls.First(call => call.IsFaulted).Exception!.InnerException,
                Is.TypeOf<InvalidOperationException>()
                    .With.Message.Contains("group 'all'").And.Message.Contains("Await each call"));
        });
}
