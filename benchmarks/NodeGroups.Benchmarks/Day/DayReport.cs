using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Day;

/// <summary>Prints and draws the results of one or more days.</summary>
internal static class DayReport
{
    private const int LinesOfEachKind = 3;

    /// <summary>Prints a row for each event and side. Of several runs, it takes the sums of the counts, and the medians of the rest.</summary>
    public static void PrintTable(IEnumerable<EventResult> results)
    {
        Console.WriteLine($"{"",-26}{"healthy instances",-33}{"the others",-18}{"all",-39}at the end of the rest");
        Console.WriteLine($"{"event",-15}{"side",-11}{"failed",6}{"p99",8}{"longest",8}{"delivery",9}{"failed",8}{"longest",8}{"",4}"
            + $"{"stale or lost",13}{"warnings",9}{"cores",7}{"MiB",6}{"p99",8}{"cores",7}");
        foreach (EventResult[] runs in results.GroupBy(static one => (one.Event, one.Side))
            .OrderBy(static row => Array.IndexOf(DayEvents.All, row.Key.Event)).Select(static row => row.ToArray()))
        {
            Console.WriteLine($"{runs[0].Event.Name,-15}{runs[0].Side,-11}{runs.Sum(static one => one.CountFailed(ofHealthy: true)),6}"
                + $"{Median(static one => one.During.Percentile),8}{Median(static one => one.During.Longest),8}{Median(static one => one.Delivery),9}"
                + $"{runs.Sum(static one => one.CountFailed(ofHealthy: false)),8}{Median(static one => one.During.LongestOfOthers),8}{"",4}"
                + $"{runs.Sum(static one => one.BrokenPromises.Length),13}{runs.Sum(static one => one.Warnings.Length),9}"
                + $"{Median(static one => one.During.Cores, "N2"),7}{Median(static one => one.During.Mebibytes),6}"
                + $"{Median(static one => one.Afterwards.Percentile),8}{Median(static one => one.Afterwards.Cores, "N2"),7}");

            string Median(Func<EventResult, double> figure, string format = "N0") =>
                runs.Select(figure).Order().ElementAt(runs.Length / 2) is var value && double.IsNaN(value) ? "-" : value.ToString(format, null);
        }

        Console.WriteLine("Times are milliseconds from when a request was due. Cores and MiB are those of all instances, the proxy and Redis.");
    }

    /// <summary>Prints the first broken promises, failed requests at healthy instances, and warnings of each event.</summary>
    public static void PrintFindings(IEnumerable<EventResult> results)
    {
        foreach (EventResult result in results)
        {
            IEnumerable<string> failures = result.Requests.Where(static one => one is { IsHealthy: true, Failure: not null })
                .Select(one => $"{(one.Due - result.Times.Start).TotalSeconds:N1} s: {one.Failure}");
            foreach (string line in new[] { result.BrokenPromises, failures, result.Warnings }.SelectMany(static kind => kind.Take(LinesOfEachKind)))
            {
                Console.Error.WriteLine($"{result.Side}, {result.Event.Name}, {line[..Math.Min(line.Length, 240)]}");
            }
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
            Title = "An ordinary day: the longest request of each second",
            Note = "Only requests at healthy instances count. Lower is better.",
            X = new PlotAxis("seconds") { Maximum = end },
            Y = new PlotAxis("milliseconds") { IsLog = true },
            Sections = [.. starts.Select(static start => (start.Value, start.Key.Name))],
        };
        foreach (IGrouping<string, EventResult> side in run.GroupBy(static one => one.Side))
        {
            plot.Add(side.Key, side.SelectMany(result => result.Requests
                .GroupBy(request => (int)(request.Due - result.Times.Start).TotalSeconds).OrderBy(static second => second.Key)
                .Select(second => (starts[result.Event] + second.Key, second.Max(static one => one.IsHealthy ? one.Milliseconds : 0)))));
        }

        plot.Save(file);
    }
}
