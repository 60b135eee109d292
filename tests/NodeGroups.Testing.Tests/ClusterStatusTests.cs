namespace NodeGroups.Testing.Tests;

/// <summary>What a node reports of its cluster under faults.</summary>
public sealed class ClusterStatusTests
{
    [Test]
    public Task First_report_should_have_the_answers_of_all_but_a_silent_member() => TestCluster.RunAsync(
        seed: 1,
        static async cluster =>
        {
            TestHost[] hosts = await cluster.StartManyAsync(3);
            cluster.Pause(hosts[2], Seconds(2));

            ClusterStatus report = await hosts[0].Node.GetClusterStatusAsync();

            Assert.That(
                report.Members.Where(member => !string.IsNullOrEmpty(member.Version)).Select(member => member.Name),
                Is.EquivalentTo(["w1", "w2"]));
        });
}
