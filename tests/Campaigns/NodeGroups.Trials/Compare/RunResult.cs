namespace NodeGroups.Trials;

/// <summary>What <c>tests/Hosts/ComparedApp</c> writes for a run.</summary>
/// <param name="Scenario">The scenario's seed.</param>
/// <param name="HasSmallHeap">Whether the hosts had a heap of 192 MiB.</param>
/// <param name="Text">The scenario in words.</param>
/// <param name="Traits">The words by which an intended difference names the scenario's kind.</param>
/// <param name="Measures">What the application has observed.</param>
/// <param name="Failure">Why the run has ended early; null if it has not.</param>
internal sealed record RunResult(
    int Scenario, bool HasSmallHeap, string Text, string[] Traits, Dictionary<string, double> Measures, string? Failure)
{
    /// <returns>Null for a time that was never measured, and for all measures of a run that has ended early.</returns>
    public double? Find(string measure)
    {
        if (Measures.TryGetValue(measure, out double value))
        {
            return value;
        }

        return measure.EndsWith("-ms", StringComparison.Ordinal) || Failure is not null ? null : 0;
    }
}
