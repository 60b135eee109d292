using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Testing.Tests;

/// <summary>A start that does not reach <see cref="NodeOptions.MinimumMembers"/>.</summary>
internal sealed class TooFewMembersTests
{
    [Test]
    public Task Start_should_fail_with_the_number_of_members_it_found() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost other = await cluster.StartAsync("other");
            NodeAddress absent = NodeAddress.Parse("10.0.0.9:7400");

            Task starting = cluster.StartAsync(
                "second",
                host => host.Services.AddNodeGroups(options =>
                {
                    options.Seeds.Add(other.Address);
                    options.Seeds.Add(absent);
                    options.MinimumMembers = 3;
                    options.JoinTimeout = Seconds(5);
                }),
                new TestHostSetup { KeepsSeeds = true });
            await starting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await cluster.DelayAsync(Seconds(0.01));

            JoinFailedException failure = (JoinFailedException)starting.Exception!.InnerException!;
            Assert.That(
                failure.Message,
                Does.StartWith("Found only 2 of the 3 required members (MinimumMembers, including this node)"));
            Assert.That(failure.Seeds, Is.EqualTo([absent]));
            Assert.That(cluster.Transcript, Has.Some.Contains("left the cluster. Members in view: 1."));
        });
}
