namespace NodeGroups.Testing.Tests;

/// <summary>A node that joins hundreds of groups.</summary>
internal sealed class ManyGroupsTests
{
    [Test]
    public Task Join_should_not_rebuild_the_views_of_all_other_groups() => TestCluster.RunAsync(1, static async cluster =>
    {
        const int Groups = 300;
        INode node = (await cluster.StartAsync("web")).Node;
        IGroup first = await node.JoinAsync("group-0");
        for (int i = 1; i < Groups; i++)
        {
            await node.JoinAsync($"group-{i}");
        }

        await cluster.DelayAsync(Seconds(1));

        Assert.That(first.View.Version, Is.LessThan(40));
        Assert.That(first.View.Members.Single().Groups, Has.Count.EqualTo(Groups), "its record is renewed all the same");
    });
}
