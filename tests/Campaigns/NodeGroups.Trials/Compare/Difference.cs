namespace NodeGroups.Trials;

/// <summary>A measure of one scenario whose best run on one side is worse than its worst run on the other.</summary>
/// <remarks>Among several runs, one may be an exception. Some regressions depend on a random choice of the cluster, such
/// as whether a slow member has to forward.</remarks>
/// <param name="Measure">The name of the measure.</param>
/// <param name="Better">The runs of the side that is better.</param>
/// <param name="Worse">The runs of the other side.</param>
internal sealed record Difference(string Measure, RunResult[] Better, RunResult[] Worse)
{
    /// <summary>Returns the measures that are worse on the second side.</summary>
    /// <remarks>A failed operation or a lost message costs little. So if the first side has more of those, its load was
    /// lighter, and its costs are no standard.</remarks>
    public static IEnumerable<Difference> FindAll(RunResult[] better, RunResult[] worse)
    {
        bool hadLighterLoad = List(worse, better).Any(static one => Tolerance.Of(one.Measure).Kind == MeasureKind.Loss);
        return List(better, worse).Where(one => !hadLighterLoad || Tolerance.Of(one.Measure).Kind != MeasureKind.Cost);
    }

    /// <summary>Returns the measures of the same runs that differ in the other direction, which may explain this
    /// one.</summary>
    public IEnumerable<Difference> FindOpposite() => List(better: Worse, worse: Better);

    /// <summary>Describes the range of the measure on one side.</summary>
    public string Describe(RunResult[] runs)
    {
        double[] values = [.. ListValues(runs)];
        return values.Min() == values.Max() ? $"{values[0]:#,0.#}" : $"{values.Min():#,0.#} to {values.Max():#,0.#}";
    }

    private static IEnumerable<Difference> List(RunResult[] better, RunResult[] worse) =>
        worse.SelectMany(static run => run.Measures.Keys).Distinct().Order(StringComparer.Ordinal)
            .Select(measure => new Difference(measure, better, worse))
            .Where(static difference => difference.ExceedsTolerance());

    private bool ExceedsTolerance()
    {
        double[] before = [.. ListValues(Better).OrderDescending()];
        double[] after = [.. ListValues(Worse).Order()];
        return Exceeds(before, after) || Exceeds(before.Skip(1), after) || Exceeds(before, after.Skip(1));
    }

    private bool Exceeds(IEnumerable<double> before, IEnumerable<double> after) =>
        before.Any() && after.Any() && !Tolerance.Of(Measure).Allows(before.First(), after.First());

    private IEnumerable<double> ListValues(RunResult[] runs) => runs.Select(run => run.Find(Measure)).OfType<double>();
}
