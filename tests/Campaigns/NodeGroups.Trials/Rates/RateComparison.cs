namespace NodeGroups.Trials;

/// <summary>Compares the mean rate of today's streams with that of a release's streams, which run in turns.</summary>
internal sealed class RateComparison
{
    /// <summary>The part of the release's rate that a strategy has to reach. Less than a fifth is noise on a shared
    /// machine.</summary>
    private const double LeastRatio = 0.8;

    /// <summary>The standard error at which <see cref="LeastRatio"/> is 2.5 errors below an equal rate.</summary>
    private const double ErrorLimit = 0.08;

    private readonly List<(double Today, double Released)> _rounds = [];

    public int Rounds => _rounds.Count;

    public double TodayMean => _rounds.Average(static round => round.Today);

    public double ReleasedMean => _rounds.Average(static round => round.Released);

    public double Ratio => TodayMean / ReleasedMean;

    public bool IsSlower => Ratio < LeastRatio;

    /// <summary>Gets whether the rounds agree well enough for a result. This is so for a low ratio, too: to measure
    /// until the ratio passes would be a retry.</summary>
    public bool IsPrecise => Rounds > 1 && ComputeStandardError() <= ErrorLimit;

    public void Add(double today, double released) => _rounds.Add((today, released));

    private double ComputeStandardError()
    {
        double ratio = Ratio;
        double variance = _rounds.Sum(round => Math.Pow(round.Today - (ratio * round.Released), 2)) / (Rounds - 1);
        return Math.Sqrt(variance / Rounds) / ReleasedMean;
    }
}
