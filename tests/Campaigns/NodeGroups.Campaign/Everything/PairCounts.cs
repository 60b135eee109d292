using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>Counts how often each workload has met each incident. Thread-safe.</summary>
internal sealed class PairCounts(Selection selection)
{
    /// <summary>From so many seeds on, even the rarest pair is due dozens of times.</summary>
    private const int SeedsOfLongRun = 500;

    private const string Prefix = "== pairs ";

    private readonly Dictionary<(string Workload, string Incident), int> _counts = [];
    private readonly Lock _lock = new();
    private int _seeds;

    /// <summary>Returns the line by which a run reports its pairs.</summary>
    public static string Format(string[] workloads, IReadOnlyDictionary<string, int> incidents) =>
        $"{Prefix}{string.Join(',', workloads)} "
        + string.Join(',', incidents.SelectMany(static one => Enumerable.Repeat(one.Key, one.Value)));

    public void Add(TestRun run)
    {
        string[] lists = run.Transcript.Last(static line => line.Contains(Prefix, StringComparison.Ordinal)).Split(Prefix)[1].Split(' ');
        lock (_lock)
        {
            _seeds++;
            foreach ((string, string) pair in from one in lists[0].Split(',') from other in lists[1].Split(',') select (one, other))
            {
                _counts[pair] = _counts.GetValueOrDefault(pair) + 1;
            }
        }
    }

    /// <summary>Writes the table.</summary>
    /// <returns>False if a long run has missed a pair.</returns>
    public bool Write(TextWriter output)
    {
        string[] workloads = [.. selection.Workloads, .. selection.OptionalWorkloads];
        string[] incidents = [.. selection.Incidents.Union(selection.SecondIncidents)];
        int width = incidents.Max(static incident => Selection.Describe(incident).Length);
        output.WriteLine($"{new string(' ', width)} {string.Join(' ', workloads.Select(Selection.Describe))}");
        foreach (string incident in incidents)
        {
            IEnumerable<string> cells = workloads.Select(
                workload => $"{_counts.GetValueOrDefault((workload, incident))}".PadLeft(Selection.Describe(workload).Length));
            output.WriteLine($"{Selection.Describe(incident).PadRight(width)} {string.Join(' ', cells)}");
        }

        int missed = workloads.Sum(workload => incidents.Count(incident => !_counts.ContainsKey((workload, incident))));
        output.WriteLine(missed == 0 ? "Every pair has run." : $"{missed} pairs have not run.");
        return missed == 0 || _seeds < SeedsOfLongRun;
    }
}
