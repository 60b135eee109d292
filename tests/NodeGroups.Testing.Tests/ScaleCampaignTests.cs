using NodeGroups.Campaign;

namespace NodeGroups.Testing.Tests;

/// <summary>One seed of the campaign <c>scale</c>, which throws where a promise does not hold.</summary>
internal sealed class ScaleCampaignTests
{
    [Test]
    [Category("Slow")]
    public void Large_cluster_should_keep_its_promises_with_few_connections()
    {
        Dictionary<string, double> figures = ScaleScenario.Run(seed: 1, nodes: 110).ToDictionary();

        Assert.That(figures["connections of a node at rest"], Is.InRange(7, 14));
    }
}
