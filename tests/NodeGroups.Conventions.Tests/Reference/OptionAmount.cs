using System.Globalization;

namespace NodeGroups.Conventions.Tests;

/// <summary>The counts, sizes and times of the reference as whole numbers: bytes for sizes, ticks for times.</summary>
internal static class OptionAmount
{
    private static readonly Dictionary<string, long> s_sizes = new() { [""] = 1, ["KiB"] = 1 << 10, ["MiB"] = 1 << 20 };

    private static readonly Dictionary<string, long> s_times = new()
    {
        ["ms"] = TimeSpan.TicksPerMillisecond,
        ["s"] = TimeSpan.TicksPerSecond,
        ["min"] = TimeSpan.TicksPerMinute,
        ["day"] = TimeSpan.TicksPerDay,
        ["days"] = TimeSpan.TicksPerDay,
    };

    public static bool IsAmount(Type? type) => type == typeof(int) || type == typeof(long) || type == typeof(TimeSpan);

    public static long Of(object? value) =>
        value is TimeSpan time ? time.Ticks : Convert.ToInt64(value, CultureInfo.InvariantCulture);

    public static long Largest(Type type) => type == typeof(int) ? int.MaxValue : long.MaxValue;

    public static object ToValue(long amount, Type type) => type == typeof(TimeSpan)
        ? TimeSpan.FromTicks(amount)
        : Convert.ChangeType(amount, type, CultureInfo.InvariantCulture);

    /// <summary>Writes the value of an option in the largest unit of which it is a whole multiple.</summary>
    public static string Write(object value, string option)
    {
        long amount = Of(value);
        Dictionary<string, long> units = value is TimeSpan ? s_times : option.Contains("Bytes", StringComparison.Ordinal) ? s_sizes : new() { [""] = 1 };
        (string unit, long size) = units.Where(one => amount % one.Value == 0).DefaultIfEmpty(units.First()).MaxBy(static one => one.Value);
        return string.Create(CultureInfo.InvariantCulture, $"{(decimal)amount / size:#,0.###} {unit}").TrimEnd();
    }

    /// <summary>Reads a cell such as <c>0.5 ms</c>, <c>above 0</c> or <c>twice PayloadBytesLimit</c>. The name of an
    /// option stands for its default.</summary>
    public static long Read(string cell, Type type) => cell.Split(' ') switch
    {
        ["0"] => 0,
        ["above", .. var rest] => Read(string.Join(' ', rest), type) + 1,
        ["below", var option] => DefaultOf(option) - 1,
        ["twice", var option] => DefaultOf(option) * 2,
        ["half", "of", var option] => DefaultOf(option) / 2,
        [var number, var unit, "below", var option] => DefaultOf(option) - Read(number, unit, type),
        [var number, "per", "processor"] => Math.Max(4, Read(number, "", type) * Environment.ProcessorCount),
        [var number, var unit] => Read(number, unit, type),
        [var word] => char.IsAsciiDigit(word[0]) ? Read(word, "", type) : DefaultOf(word),
        _ => throw new FormatException($"'{cell}' is no amount."),
    };

    private static long Read(string number, string unit, Type type) => (long)(
        decimal.Parse(number, CultureInfo.InvariantCulture) * (type == typeof(TimeSpan) ? s_times : s_sizes)[unit]);

    private static long DefaultOf(string option) => Of(OptionModel.Get(
        new NodeOptions(),
        OptionModel.NodeProperties.Single(name => $":{name}".EndsWith($":{option}", StringComparison.Ordinal))));
}
