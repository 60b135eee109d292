using Microsoft.Extensions.Logging;

namespace NodeGroups.Conventions.Tests;

/// <summary>The reference has every log event that can be a warning or worse, with its level.</summary>
public sealed class WarningsPageTests
{
    /// <summary>The highest level of each event whose caller chooses the level.</summary>
    private static readonly Dictionary<int, LogLevel> s_chosen = new()
    {
        [1013] = LogLevel.Warning,
        [1403] = LogLevel.Warning,
        [1404] = LogLevel.Information,
        [1413] = LogLevel.Warning,
        [1600] = LogLevel.Warning,
    };

    private static IEnumerable<LoggerMessageAttribute> Events => Packages.LogEvents;

    [Test]
    public void Page_should_list_every_warning_and_error_with_its_level()
    {
        IEnumerable<string> expected =
            from one in Events
            let level = one.Level == LogLevel.None ? s_chosen.GetValueOrDefault(one.EventId) : one.Level
            where level >= LogLevel.Warning
            select $"{one.EventId} {level}";

        Assert.That(
            ReferencePage.Rows("warnings.md", "Event").Select(row => $"{row["Event"]} {row["Level"]}"),
            Is.EquivalentTo(expected));
    }

    [Test]
    public void Events_without_a_fixed_level_should_have_their_highest_level_listed_here()
    {
        Assert.That(
            Events.Where(one => one.Level == LogLevel.None).Select(one => one.EventId), Is.EquivalentTo(s_chosen.Keys));
    }
}
