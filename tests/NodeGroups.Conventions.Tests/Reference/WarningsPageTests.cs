using System.Reflection;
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

    private static IEnumerable<(LoggerMessageAttribute Event, LogLevel Level, MethodInfo Method)> Warnings =>
        from method in Packages.LogMethods
        let one = method.GetCustomAttribute<LoggerMessageAttribute>()!
        let level = one.Level == LogLevel.None ? s_chosen.GetValueOrDefault(one.EventId) : one.Level
        where level >= LogLevel.Warning
        orderby one.EventId
        select (one, level, method);

    [Test]
    public void Page_should_have_the_text_and_the_remarks_of_every_warning()
    {
        List<int> listed = [];

        GeneratedTables.VerifyRows("warnings.md", ranges =>
        {
            List<string[]> rows = [["Event", "Level", "Text", "Remarks"]];
            foreach ((LoggerMessageAttribute one, LogLevel level, MethodInfo method) in Warnings.Where(warning => IsIn(ranges, warning.Event.EventId)))
            {
                listed.Add(one.EventId);
                string text = one.Message.Replace("<", @"\<", StringComparison.Ordinal);
                rows.Add([$"{one.EventId}", $"{level}", text, SourceComments.Read(method, "remarks")]);
            }

            return rows;
        });

        Assert.That(listed, Is.EquivalentTo(Warnings.Select(warning => warning.Event.EventId)), "Each id belongs into the ranges of one table.");
    }

    [Test]
    public void Events_without_a_fixed_level_should_have_their_highest_level_listed_here()
    {
        Assert.That(
            Events.Where(one => one.Level == LogLevel.None).Select(one => one.EventId), Is.EquivalentTo(s_chosen.Keys));
    }

    /// <summary>Ranges are written as in <c>1400-1419 1430-1439</c>.</summary>
    private static bool IsIn(string ranges, int id) => ranges.Split(' ')
        .Select(range => Array.ConvertAll(range.Split('-'), int.Parse))
        .Any(ends => ends[0] <= id && id <= ends[1]);
}
