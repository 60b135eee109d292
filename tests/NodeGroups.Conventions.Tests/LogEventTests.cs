using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;

namespace NodeGroups.Conventions.Tests;

/// <summary>Log events are found by their ids: each id once, each area in its own hundred.</summary>
public sealed partial class LogEventTests
{
    private const int First = 1000;
    private const int Last = 1999;

    /// <summary>The events that only earlier releases log. Alerts may still match them, so no new event gets their IDs.
    /// Only the upgrade steps may name them.</summary>
    private static readonly int[] s_removed = [1034, 1061, 1420, 1429, 1601, 1602, 1712, 1757, 1824];

    [Test]
    public void Log_events_should_have_unique_ids_in_the_ranges()
    {
        LoggerMessageAttribute[] events = [.. Packages.LogEvents];

        using (Assert.EnterMultipleScope())
        {
            Assert.That(events.Select(one => one.EventId).Concat(s_removed), Is.Unique);
            Assert.That(events.Select(one => one.EventId), Is.All.InRange(First, Last));
        }
    }

    [Test]
    public void Log_events_of_one_file_should_stay_in_one_range()
    {
        foreach (string path in Repository.Files(["src"], ".cs"))
        {
            int[] hundreds = [.. LoggerMessage().Matches(Repository.Read(path))
                .Select(match => int.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture) / 100)
                .Distinct()];

            Assert.That(hundreds, Has.Length.LessThan(2), path);
        }
    }

    [Test]
    public void Manual_should_name_events_that_exist()
    {
        HashSet<string> events = [.. Repository.Files(["src"], ".cs")
            .SelectMany(path => LoggerMessage().Matches(Repository.Read(path)))
            .Select(match => match.Groups[1].Value)];
        IEnumerable<string> named = Repository.Files(["docs"], ".md")
            .SelectMany(path => NamedEvents().Matches(Repository.Read(path))
                .SelectMany(match => match.Groups[1].Captures)
                .Select(capture => capture.Value)
                .Except(path == "docs/upgrading.md" ? s_removed.Select(id => $"{id}") : []))
            .Distinct();

        Assert.That(named, Is.Not.Empty.And.SubsetOf(events));
    }

    [GeneratedRegex(@"\bevents? (?:(\d{4})(?:, | and )?)+", RegexOptions.CultureInvariant)]
    private static partial Regex NamedEvents();

    [GeneratedRegex(@"\[LoggerMessage\(\s*(?:EventId\s*=\s*)?(\d+)", RegexOptions.CultureInvariant)]
    private static partial Regex LoggerMessage();
}
