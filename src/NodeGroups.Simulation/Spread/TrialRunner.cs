namespace NodeGroups.Simulation.Spread;

/// <summary>
/// The base class that runs trials (single random runs) of the gossip simulation (<see cref="SpreadModel"/>), one after
/// another, reusing its arrays.
/// </summary>
internal abstract class TrialRunner
{
    /// <summary>Gets or sets the list that receives the number of informed nodes after each round or unit of time;
    /// null for none.</summary>
    public List<int>? Trace { get; set; }

    /// <summary>Runs one trial.</summary>
    /// <param name="trial">Its number.</param>
    /// <param name="results">One element for each measured rumor.</param>
    public abstract void Run(ulong trial, Span<SpreadTrial> results);

    /// <summary>Traces the number of nodes informed up to a unit of time.</summary>
    protected void AddToTrace(int unit, int informed)
    {
        if (Trace is { } trace)
        {
            while (trace.Count <= unit)
            {
                trace.Add(trace[^1]);
            }

            trace[^1] = informed;
        }
    }
}
