using Cronos;
using NodeGroups.Cron;

namespace NodeGroups.Testing.Tests;

/// <summary>Compares the times of all zones with a reference implementation that steps through the minutes.</summary>
internal sealed class CronZoneTests
{
    private static readonly DateTimeOffset s_start = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private static readonly Rule[] s_rules =
    [
        new("*/15 * * * *", HasInterval: true, static time => time.Minute % 15 == 0),
        new("@hourly", HasInterval: true, static time => time.Minute == 0),
        new("10 0-3 * * SUN", HasInterval: true, static time => time is { Minute: 10, Hour: <= 3, DayOfWeek: 0 }),
        new("@daily", HasInterval: false, static time => time is { Minute: 0, Hour: 0 }),
        new("30 1 * * *", HasInterval: false, static time => time is { Minute: 30, Hour: 1 }),
        new("0,45 2,23 * * *", HasInterval: false, static time => time is { Minute: 0 or 45, Hour: 2 or 23 }),
        new("0 12 1 1,7 *", HasInterval: false, static time => time is { Minute: 0, Hour: 12, Day: 1, Month: 1 or 7 }),
    ];

    [TestCase("Europe/Dublin")]
    [TestCase("America/Santiago")]
    [Platform(Exclude = "Win")]
    public void Times_of_a_zone_should_match_the_reference(string zone) =>
        Compare(TimeZoneInfo.FindSystemTimeZoneById(zone));

    [Test]
    [Category("Slow")]
    public void Times_of_all_zones_should_match_the_reference()
    {
        // Zones with the same offsets have the same times.
        foreach (TimeZoneInfo zone in TimeZoneInfo.GetSystemTimeZones().DistinctBy(static zone =>
            string.Join(' ', Enumerable.Range(0, 731 * 24).Select(hour => zone.GetUtcOffset(s_start.AddHours(hour))))))
        {
            Compare(zone);
        }
    }

    /// <remarks>The release used the zones of Cronos, which are right wherever daylight saving time is
    /// positive.</remarks>
    [Test]
    [Platform(Exclude = "Win")]
    public void Repeated_hour_should_have_the_runs_of_the_release(
        [Values("0,30 2 * * *", "5 1-3 * * *", "0 30 2 * * ?", "* 30 2 * * *", "5 2/2 * * *", "@weekly")] string text)
    {
        TimeZoneInfo zone = TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin");
        CronFormat format = text.Count(' ') == 5 ? CronFormat.IncludeSeconds : CronFormat.Standard;
        DateTimeOffset from = new(2027, 10, 30, 0, 0, 0, TimeSpan.Zero);

        Assert.That(
            List(CronSchedule.Parse("job", text, zone), from, from.AddDays(3)),
            Is.EqualTo(CronExpression.Parse(text, format).GetOccurrences(from, from.AddDays(3), zone)));
    }

    private static void Compare(TimeZoneInfo zone)
    {
        DateTimeOffset end = s_start.AddYears(2);
        List<DateTimeOffset>[] expected = Array.ConvertAll(s_rules, static _ => new List<DateTimeOffset>());
        DateTime latest = s_start.ToOffset(zone.GetUtcOffset(s_start)).DateTime.AddMinutes(-1);
        for (DateTimeOffset instant = s_start; instant < end; instant = instant.AddMinutes(1))
        {
            DateTimeOffset now = instant.ToOffset(zone.GetUtcOffset(instant));
            for (int i = 0; i < s_rules.Length; i++)
            {
                bool isDue = s_rules[i].HasInterval && s_rules[i].Matches(now.DateTime);
                for (DateTime shown = latest.AddMinutes(1); shown <= now.DateTime; shown = shown.AddMinutes(1))
                {
                    isDue |= s_rules[i].Matches(shown);
                }

                if (isDue)
                {
                    expected[i].Add(now);
                }
            }

            latest = now.DateTime > latest ? now.DateTime : latest;
        }

        foreach ((Rule rule, List<DateTimeOffset> times) in s_rules.Zip(expected))
        {
            List<DateTimeOffset> actual = List(CronSchedule.Parse("job", rule.Expression, zone), s_start, end);
            Assert.That(
                actual.Zip(times).Where(static pair => !pair.First.EqualsExact(pair.Second)).Take(3),
                Is.Empty,
                $"{rule.Expression} in {zone.Id}");
            Assert.That(actual, Has.Count.EqualTo(times.Count));
        }
    }

    private static List<DateTimeOffset> List(CronSchedule schedule, DateTimeOffset from, DateTimeOffset until)
    {
        List<DateTimeOffset> times = [];
        for (DateTimeOffset last = from.AddTicks(-1); schedule.FindNext(last) is { } next && next < until; last = next)
        {
            times.Add(next > last ? next : throw new AssertionException($"{next:o} does not follow {last:o}."));
        }

        return times;
    }

    private sealed record Rule(string Expression, bool HasInterval, Func<DateTime, bool> Matches);
}
