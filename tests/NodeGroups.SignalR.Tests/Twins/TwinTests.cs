using NodeGroups.Tests;

namespace NodeGroups.SignalR.Tests.Twins;

/// <summary>An application behaves with our line as without, apart from <see cref="IntendedDifferences"/>.</summary>
[Category(TwinRuns.Category)]
public sealed class TwinTests
{
    private const int QuickSeeds = 8;
    private const int UsualSeeds = 80;

    public enum Twin
    {
        OneInstance,
        ThreeInstances,
        ThreeWithRedis,
    }

    private static IEnumerable<Twin> AvailableTwins =>
        Enum.GetValues<Twin>().Where(static twin => twin != Twin.ThreeWithRedis || TwinRuns.Redis is not null);

    private static IEnumerable<string> DifferenceNames =>
        IntendedDifferences.All.Select(static difference => difference.Method.Name);

    [TestCase(Twin.OneInstance)]
    [TestCase(Twin.ThreeInstances)]
    public Task First_sequences_should_agree_with_SignalR_alone(Twin twin) =>
        AssertAgreementAsync(twin, TwinRuns.Seeds(UsualSeeds).Take(QuickSeeds));

    [Category("Slow")]
    [TestCaseSource(nameof(AvailableTwins))]
    public Task All_sequences_should_agree_with_SignalR_alone(Twin twin) =>
        AssertAgreementAsync(twin, TwinRuns.Seeds(UsualSeeds));

    /// <summary>Keeps the list free of differences that are gone, and shows that the generator reaches each.</summary>
    [Category("Slow")]
    [TestCaseSource(nameof(DifferenceNames))]
    public async Task Twins_should_disagree_without_an_intended_difference(string name)
    {
        await using NodeGroupsDeployment deployment = new(instances: 3);
        Difference[] others = Array.FindAll(IntendedDifferences.All, difference => difference.Method.Name != name);

        string? disagreement = await TwinComparison.FindDisagreementAsync(deployment, others, Enumerable.Range(1, 200));

        Assert.That(disagreement, Is.Not.Null);
    }

    private static async Task AssertAgreementAsync(Twin twin, IEnumerable<int> seeds)
    {
        await using Deployment deployment = twin switch
        {
            Twin.OneInstance => new NodeGroupsDeployment(instances: 1),
            Twin.ThreeInstances => new NodeGroupsDeployment(instances: 3),
            _ => new RedisDeployment(TwinRuns.Redis!),
        };
        Difference[] differences =
            twin == Twin.ThreeWithRedis ? IntendedDifferences.SharedWithRedis : IntendedDifferences.All;

        if (await TwinComparison.FindDisagreementAsync(deployment, differences, seeds) is { } disagreement)
        {
            Assert.Fail(disagreement);
        }
    }
}
