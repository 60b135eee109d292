using NodeGroups.Trials;

namespace SimulationTests.Hours;

/// <summary>The trial <c>long-run</c> with few nodes and short days.</summary>
public sealed class LongRunTests
{
    [Test]
    [Soak]
    public void Cluster_should_be_as_healthy_and_as_small_after_many_days_as_after_one()
    {
        LongRunOptions options = new(Days: 8, Nodes: 6, Seed: 1) { Day = TimeSpan.FromHours(2) };
        LongRunResult result = LongRun.Run(options);
        Assert.That(result.HasGrown, Is.False, result.ToTable(options.Days));
        Assert.That(result.Coverage.FindMissing(), Is.EqualTo(new[] { "Held" }));
    }

    [Test]
    public void Table_that_gains_an_entry_a_day_should_count_as_grown()
    {
        TableGrowth growth = new("origins", First: 30, Last: 50, Nodes: 20);
        Assert.That(growth.HasGrown, Is.False);
        Assert.That((growth with { Last = 51 }).HasGrown, Is.True);
        Assert.That((growth with { First = 400, Last = 501 }).HasGrown, Is.True);
    }
}
