namespace NodeGroups.Benchmarks.Day;

/// <summary>The times of an event.</summary>
/// <param name="Start">When it has started.</param>
/// <param name="End">When its last step has ended.</param>
/// <param name="RestEnd">When the rest after it has ended.</param>
internal sealed record EventTimes(TimeSpan Start, TimeSpan End, TimeSpan RestEnd);

/// <summary>What the users of one side have noticed of one event. Counts cover the event and the rest after it.</summary>
internal sealed record EventResult(DayEvent Event, string Side, EventTimes Times)
{
    public const string Ours = "NodeGroups";
    public const string Theirs = "Redis";

    /// <summary>The start of the rest, which still counts as the event, and its end, which shows whether all is as before.</summary>
    public static readonly TimeSpan Margin = TimeSpan.FromSeconds(5);

    public required Sample[] Requests { get; init; }

    public required string[] BrokenPromises { get; init; }

    public required string[] Warnings { get; init; }

    public required Period During { get; init; }

    public required Period Afterwards { get; init; }

    /// <summary>Gets the 99th percentile of the time in which a message has reached a healthy instance or a hub's client there.</summary>
    public required double Delivery { get; init; }

    /// <summary>Gets whether the result contradicts the manual. No time does.</summary>
    public bool BreaksPromise =>
        Side == Ours && (BrokenPromises.Length > 0 || (Event.FailsNoRequest && CountFailed(ofHealthy: true) > 0) || !HasRecovered);

    private bool HasRecovered => !Requests.Any(request => request.Failure is not null && request.Due >= Times.RestEnd - Margin);

    public static EventResult Of(DayEvent dayEvent, string side, EventTimes times, Journal journal, List<Sample> deliveries)
    {
        TimeSpan aftermath = times.End + Margin;
        return new EventResult(dayEvent, side, times)
        {
            Requests = [.. journal.Requests.Where(request => request.Due >= times.Start && request.Due < times.RestEnd)],
            BrokenPromises = List(journal.BrokenPromises),
            Warnings = List(journal.Warnings),
            During = Period.Of(journal, times.Start, aftermath),
            Afterwards = Period.Of(journal, times.RestEnd - Margin, times.RestEnd),
            Delivery = Period.FindPercentile(deliveries.Where(one => one.IsHealthy && one.Due >= times.Start && one.Due < aftermath), 0.99),
        };

        string[] List(IEnumerable<(TimeSpan Time, string Text)> lines) =>
        [
            .. lines.Where(line => line.Time >= times.Start && line.Time <= times.RestEnd)
                .Select(line => $"{(line.Time - times.Start).TotalSeconds:N1} s: {line.Text}"),
        ];
    }

    public int CountFailed(bool ofHealthy) => Requests.Count(request => request.Failure is not null && request.IsHealthy == ofHealthy);
}

/// <summary>The figures of a span of time. Those of requests are milliseconds from when each was due; NaN if there was none.</summary>
/// <param name="Percentile">The 99th percentile at healthy instances.</param>
/// <param name="Longest">The longest request at a healthy instance.</param>
/// <param name="LongestOfOthers">The longest request at an impaired one.</param>
/// <param name="Cores">The CPU time in a second.</param>
/// <param name="Mebibytes">The peak of the resident memory.</param>
internal sealed record Period(double Percentile, double Longest, double LongestOfOthers, double Cores, double Mebibytes)
{
    public static Period Of(Journal journal, TimeSpan from, TimeSpan to)
    {
        ILookup<bool, Sample> byHealth = journal.Requests.Where(request => request.Due >= from && request.Due < to).ToLookup(static one => one.IsHealthy);
        (TimeSpan Time, TimeSpan Cpu, long Bytes)[] usage = [.. journal.Usage.Where(one => one.Time >= from && one.Time <= to)];
        return new Period(
            FindPercentile(byHealth[true], 0.99),
            FindPercentile(byHealth[true], 1),
            FindPercentile(byHealth[false], 1),
            usage.Length < 2 ? double.NaN : (usage[^1].Cpu - usage[0].Cpu) / (usage[^1].Time - usage[0].Time),
            usage.Select(static one => (double)(one.Bytes >> 20)).DefaultIfEmpty(double.NaN).Max());
    }

    public static double FindPercentile(IEnumerable<Sample> samples, double share)
    {
        double[] times = [.. samples.Select(static sample => sample.Milliseconds).Order()];
        return times.Length == 0 ? double.NaN : times[(int)Math.Ceiling(times.Length * share) - 1];
    }
}
