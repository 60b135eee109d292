using System.Globalization;

namespace NodeGroups.Cron;

/// <summary>Recognizes expressions that were copied from another scheduler, which runs them at other times than Cronos
/// does. An expression does not show its source, so such forms are refused.</summary>
internal static class ForeignExpressions
{
    /// <returns>What is wrong with an expression, and how to write it; null if all schedulers agree on it.</returns>
    public static string? FindProblem(string[] fields) => fields switch
    {
        [_, _, _, _, _, _, _] =>
            $"A field for the year is not supported. Remove it, as in '{string.Join(' ', fields[..^1])}'.",
        [_, _, "?", _, _, _] or [_, _, _, _, "?", _] =>
            "Its '?' suggests that the last field is a year, as in Amazon EventBridge, but the first of six fields is "
            + "for seconds. Remove the year, and use names for weekdays, as in '0 9 ? * MON-FRI'.",
        [_, _, _, "?", _, string weekdays] when HasNumber(weekdays) =>
            "The weekday 1 is Sunday in Quartz, but Monday elsewhere. Use names, as in 'MON-FRI', 'FRIL' or 'FRI#3'.",
        [_, _, .., not ("*" or "?") and string days, _, not ("*" or "?")] when !IsOneWeek(days) =>
            "It has both days of the month and weekdays. In a crontab, one of them must match, but elsewhere both. "
            + "Add one job for each, or name a weekday of the month, as in '0 6 * * TUE#1'.",
        _ => null,
    };

    private static bool HasNumber(string weekdays) =>
        weekdays.Split(',', '-').Any(static day => day is [>= '0' and <= '9', ..]);

    /// <summary>Returns whether a field has seven days in a row, as in '1-7', which selects each weekday
    /// once.</summary>
    private static bool IsOneWeek(string days) => days.Split('-') is [string first, string last]
        && int.TryParse(first, CultureInfo.InvariantCulture, out int from)
        && int.TryParse(last, CultureInfo.InvariantCulture, out int to)
        && to - from == 6;
}
