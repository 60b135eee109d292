using System.CommandLine;
using NodeGroups.Campaign;

namespace NodeGroups.Testing.Tests;

internal sealed class SeedRangeTests
{
    [TestCase("", 1, 20)]
    [TestCase("--seeds 5..7", 5, 3)]
    public void Campaign_should_always_have_seeds(string arguments, int first, int count)
    {
        Option<int[]> option = SeedRange.CreateOption();

        int[] seeds = SeedRange.Read(new Command("campaign") { option }.Parse(arguments), option);

        Assert.That(seeds, Is.EqualTo(Enumerable.Range(first, count)));
    }
}
