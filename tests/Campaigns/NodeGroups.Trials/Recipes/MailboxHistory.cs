using System.Globalization;
using System.Text.RegularExpressions;

namespace NodeGroups.Trials;

/// <summary>Which worker has read which mailbox when, by the times in the workers' logs.</summary>
/// <remarks>A worker reads nothing while it is frozen, or after it has been killed.</remarks>
internal sealed partial class MailboxHistory(IEnumerable<RecipeInstance> workers)
{
    /// <summary>The end of a reading that has not ended.</summary>
    private static readonly DateTimeOffset s_open = DateTimeOffset.MaxValue;

    private readonly ILookup<string, Reading> _readings =
        workers.SelectMany(ReadLog).SelectMany(WithoutFreeze).ToLookup(reading => reading.Mailbox);

    /// <summary>Gets the mailboxes of the recipe "Workers by key".</summary>
    public static string[] Mailboxes { get; } =
        ["billing", "info", "jobs", "legal", "orders", "press", "sales", "support"];

    /// <summary>Gets when a mailbox last got or lost a reader.</summary>
    public DateTimeOffset LastChange =>
        _readings.SelectMany(readings => readings).Max(reading => reading.To == s_open ? reading.From : reading.To);

    /// <summary>Returns the workers that read a mailbox now.</summary>
    public IEnumerable<RecipeInstance> ReadersOf(string mailbox) =>
        _readings[mailbox].Where(reading => reading.To == s_open).Select(reading => reading.Worker);

    /// <summary>Returns the longest time for which the number of a mailbox's readers met a condition without a break,
    /// between two moments.</summary>
    public TimeSpan FindLongest(Func<int, bool> isMet, DateTimeOffset from, DateTimeOffset to)
    {
        TimeSpan longest = TimeSpan.Zero;
        foreach (IEnumerable<Reading> readings in Mailboxes.Select(mailbox => _readings[mailbox]))
        {
            DateTimeOffset[] moments =
            [
                from,
                .. readings.SelectMany(reading => (DateTimeOffset[])[reading.From, reading.To])
                    .Where(moment => moment > from && moment < to).Order(),
                to,
            ];
            TimeSpan stretch = TimeSpan.Zero;
            foreach ((DateTimeOffset start, DateTimeOffset end) in moments.Zip(moments.Skip(1)))
            {
                int readers = readings.Count(reading => reading.From <= start && start < reading.To);
                stretch = isMet(readers) ? stretch + (end - start) : TimeSpan.Zero;
                longest = stretch > longest ? stretch : longest;
            }
        }

        return longest;
    }

    private static List<Reading> ReadLog(RecipeInstance worker)
    {
        List<Reading> readings = [];
        DateTimeOffset end = worker.EndedAt ?? s_open;
        foreach (Match line in worker.Log.Select(line => LogLine().Match(line)).Where(line => line.Success))
        {
            DateTimeOffset time = DateTimeOffset.Parse(line.Groups["time"].Value, CultureInfo.InvariantCulture);
            string mailbox = line.Groups["mailbox"].Value;
            if (line.Groups["opening"].Success)
            {
                readings.Add(new Reading(worker, mailbox, time, end));
            }
            else
            {
                int open = readings.FindIndex(reading => reading.Mailbox == mailbox && reading.To == end);
                readings[open] = readings[open] with { To = time };
            }
        }

        return readings;
    }

    private static Reading[] WithoutFreeze(Reading reading)
    {
        if (reading.Worker.FrozenAt is not { } frozen || reading.From > frozen || reading.To < frozen)
        {
            return [reading];
        }

        return reading.Worker.ContinuedAt is { } continued
            ? [reading with { To = frozen }, reading with { From = continued }]
            : [reading with { To = frozen }];
    }

    [GeneratedRegex(@"^(?<time>\S+) info: MailWorker\[0\] ((?<opening>Opening)|Closed) (?<mailbox>\w+)\.$")]
    private static partial Regex LogLine();

    private sealed record Reading(RecipeInstance Worker, string Mailbox, DateTimeOffset From, DateTimeOffset To);
}
