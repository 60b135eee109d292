using System.Diagnostics;
using System.Globalization;

namespace NodeGroups.Experiments;

/// <summary>Measures the time from a publication until the last running member has the message, for each phase of a
/// stream.</summary>
internal sealed class MessageTimes(StreamNode publisher, NodeProcess[] healthy)
{
    /// <summary>Keeps the reply with a member's stamps small at any rate.</summary>
    private const int MostSamples = 2000;

    private readonly List<(string Name, int First, int End)> _phases = [];

    /// <summary>Lets the members record a sample of the messages that will be offered.</summary>
    public async Task StartAsync(double offered)
    {
        int step = (int)Math.Ceiling(offered / MostSamples);
        publisher.StartSampling(step);
        foreach (NodeProcess child in healthy)
        {
            await publisher.Node.CallAsync(child.Member, StreamNode.Sample, step, StreamLoad.PatientCall);
        }
    }

    /// <summary>Names the messages that were published since the end of the last phase.</summary>
    public void EndPhase(string name) =>
        _phases.Add((name, _phases.Count == 0 ? 0 : _phases[^1].End, publisher.Published));

    /// <summary>Prints a line for each phase. Call it after the stream has drained, or the slowest messages would not
    /// count.</summary>
    public async Task PrintAsync(TextWriter output)
    {
        List<Dictionary<int, long>> arrivals = [publisher.CopyArrivals()];
        foreach (NodeProcess child in healthy)
        {
            arrivals.Add(await publisher.Node.CallAsync(child.Member, StreamNode.Arrivals, 0, StreamLoad.PatientCall));
        }

        Dictionary<int, long> publications = publisher.CopyPublications();
        foreach ((string name, int first, int end) in _phases)
        {
            IEnumerable<double> milliseconds =
                from number in publications.Keys
                where number >= first && number < end
                where arrivals.TrueForAll(member => member.ContainsKey(number))
                let lastArrival = arrivals.Max(member => member[number])
                select Stopwatch.GetElapsedTime(publications[number], lastArrival).TotalMilliseconds;
            output.WriteLine($"time of a message, {name}: {Describe([.. milliseconds.Order()])}");
        }
    }

    private static string Describe(double[] sorted) => sorted.Length == 0 ? "no sample" : string.Create(
        CultureInfo.InvariantCulture,
        $"{sorted[sorted.Length / 2]:F2} ms (median), {sorted[^1]:F2} ms (longest of {sorted.Length})");
}
