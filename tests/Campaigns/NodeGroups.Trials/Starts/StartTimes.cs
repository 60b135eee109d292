namespace NodeGroups.Trials;

/// <summary>The seconds from a launch until the process is ready, and until all members list each other.</summary>
internal sealed record StartTimes(double Ready, double Whole)
{
    /// <summary>The seconds by which noise may change a median. An added wait of a second exceeds them.</summary>
    private const double Tolerance = 0.7;

    public static StartTimes MedianOf(IReadOnlyList<StartTimes> runs)
    {
        return new(Median(static run => run.Ready), Median(static run => run.Whole));

        double Median(Func<StartTimes, double> time) => runs.Select(time).Order().ElementAt(runs.Count / 2);
    }

    public bool IsSlowerThan(StartTimes other) => Ready > other.Ready + Tolerance || Whole > other.Whole + Tolerance;
}
