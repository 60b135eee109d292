using System.Text.RegularExpressions;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Day;

/// <summary>Prints and draws the results of one or more days.</summary>
internal static partial class DayReport
{
    private const int LinesOfEachKind = 3;
    private const double NotableMilliseconds = 250;

    /// <summary>Prints a row for each event and side. Of several runs, it takes the sums of the counts, and the medians of the rest.</summary>
    public static void PrintTable(IEnumerable<EventResult> results)
    {
        Console.WriteLine($"{"",-35}{"healthy instances",-33}{"the others",-18}{"all",-39}the end of the rest");
        Console.WriteLine($"{"event",-15}{"side",-11}{"seconds",7}{"failed",8}{"p99",8}{"longest",8}{"delivery",9}{"failed",8}{"longest",8}{"",4}"
            + $"{"stale or lost",13}{"warnings",9}{"cores",7}{"MiB",6}{"after",8}{"p99",6}{"cores",7}");
        foreach (EventResult[] runs in results.GroupBy(static one => (one.Event, one.Side))
            .OrderBy(static row => Array.IndexOf(DayEvents.All, row.Key.Event)).Select(static row => row.ToArray()))
        {
            Console.WriteLine($"{runs[0].Event.Name,-15}{runs[0].Side,-11}{Median(static one => (one.Times.End - one.Times.Start).TotalSeconds),7}"
                + $"{runs.Sum(static one => one.CountFailed(ofHealthy: true)),8}"
                + $"{Median(static one => one.During.Percentile),8}{Median(static one => one.During.Longest),8}{Median(static one => one.Delivery),9}"
                + $"{runs.Sum(static one => one.CountFailed(ofHealthy: false)),8}{Median(static one => one.During.LongestOfOthers),8}{"",4}"
                + $"{runs.Sum(static one => one.BrokenPromises.Length),13}{runs.Sum(static one => one.Warnings.Length),9}"
                + $"{Median(static one => one.During.Cores, "N2"),7}{Median(static one => one.During.Mebibytes),6}"
                + $"{Median(static one => (one.Times.RestEnd - one.Times.End).TotalSeconds),6} s"
                + $"{Median(static one => one.Afterwards.Percentile),6}{Median(static one => one.Afterwards.Cores, "N2"),7}");

            string Median(Func<EventResult, double> figure, string format = "N0") =>
                runs.Select(figure).Order().ElementAt(runs.Length / 2) is var value && double.IsNaN(value) ? "-" : value.ToString(format, null);
        }

        Console.WriteLine("Times are milliseconds from when a request was due. Cores and MiB are those of all instances, the proxy and Redis.");
        Console.WriteLine("Delivery is the 99th percentile until a message has reached an instance or a hub's client.");
        Console.WriteLine("A rest lasts for 10 seconds, or 20 after a fault, and then until the CPU time is nearly that of the calm, or --rest is over.");
    }

    /// <summary>Prints the first broken promises and failed requests of each event, its slow kinds of requests, and one warning of each kind.</summary>
    public static void PrintFindings(IEnumerable<EventResult> results)
    {
        foreach (EventResult result in results)
        {
            Sample[] healthy = Array.FindAll(result.Requests, static one => one.IsHealthy);
            IEnumerable<string> failures = healthy.Where(static one => one.Failure is not null).Select(one => $"{Time(one)}: {one.Failure}");
            IEnumerable<string> slow = healthy.Where(static one => one.Milliseconds > NotableMilliseconds)
                .GroupBy(static one => Number().Replace(one.Path, "N")).OrderByDescending(static kind => kind.Count())
                .Select(kind => $"{kind.Count()} times over {NotableMilliseconds} ms: {kind.Key}, {Describe(kind.MaxBy(static one => one.Milliseconds))}");
            IEnumerable<string> warnings = result.Warnings.GroupBy(static line => LoggedEvent().Match(line).Value)
                .Select(static kind => $"{kind.Count()} times from {kind.First()}");
            foreach (string line in new[] { result.BrokenPromises, failures, slow }.SelectMany(static kind => kind.Take(LinesOfEachKind)).Concat(warnings))
            {
                Console.Error.WriteLine($"{result.Side}, {result.Event.Name}, {line[..Math.Min(line.Length, 240)]}");
            }

            string Time(Sample request) => $"{(request.Due - result.Times.Start).TotalSeconds:N1} s";

            string Describe(Sample longest) => $"up to {longest.Milliseconds:N0} ms at {Time(longest)}";
        }
    }

    /// <summary>Draws one run. Each event starts at the same place for both sides.</summary>
    public static void Draw(IReadOnlyList<EventResult> run, string file)
    {
        Dictionary<DayEvent, double> starts = [];
        double end = 0;
        foreach (IGrouping<DayEvent, EventResult> sides in run.GroupBy(static one => one.Event))
        {
            starts[sides.Key] = end;
            end += sides.Max(static one => (one.Times.RestEnd - one.Times.Start).TotalSeconds);
        }

        LinePlot plot = new()
        {
            Title = "The slowest request of each second",
            Note = "Only requests at healthy instances count. Lower is better.",
            X = new PlotAxis("seconds") { Maximum = end },
            Y = new PlotAxis("milliseconds") { IsLog = true },
            Sections = [.. starts.Select(static start => (start.Value, start.Key.Name))],
        };
        foreach (IGrouping<string, EventResult> side in run.GroupBy(static one => one.Side))
        {
            plot.Add(side.Key, side.SelectMany(result => FindLongestOfEachSecond(result).Select((longest, second) => (starts[result.Event] + second, longest))));
        }

        plot.Save(file);
    }

    /// <summary>A second without a request at a healthy instance has NaN, which interrupts the line. So does the end of the event.</summary>
    private static IEnumerable<double> FindLongestOfEachSecond(EventResult result)
    {
        ILookup<int, Sample> seconds = result.Requests.Where(static one => one.IsHealthy).ToLookup(one => (int)(one.Due - result.Times.Start).TotalSeconds);
        return Enumerable.Range(0, (int)(result.Times.RestEnd - result.Times.Start).TotalSeconds)
            .Select(second => Period.FindPercentile(seconds[second], 1)).Append(double.NaN);
    }

    [GeneratedRegex(@"\d+")]
    private static partial Regex Number();

    /// <summary>Matches the category and the number of a logged event.</summary>
    [GeneratedRegex(@"[\w.]+\[\d+\]")]
    private static partial Regex LoggedEvent();
}
