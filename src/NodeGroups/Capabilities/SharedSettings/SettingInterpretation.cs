using System.Collections;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace NodeGroups.Values;

/// <summary>Explains to an operator how the configuration binder interprets a value that is easy to misread. For
/// example, <c>30</c> as a <see cref="TimeSpan"/> means 30 days.</summary>
/// <remarks>It converts the text instead of reading the options' property, which could have been computed from a
/// secret.</remarks>
internal static class SettingInterpretation
{
    private static CultureInfo Invariant => CultureInfo.InvariantCulture;

    /// <param name="options">A type of options that reads the path.</param>
    /// <param name="path">The path.</param>
    /// <param name="text">Its effective text.</param>
    /// <returns>Null if there is nothing to add to the text.</returns>
    public static string? Find(Type options, string path, string? text) =>
        FindType(options, path) is { } type ? Describe(type, text) : null;

    /// <summary>Returns the type of the property that a path is bound to; null if the options have none.</summary>
    public static Type? FindType(Type options, string path)
    {
        // The section to which the options are bound is unknown, so use the longest suffix of the path that matches.
        string[] names = path.Split(':');
        return Enumerable.Range(0, names.Length)
            .Select(start => names.Skip(start).Aggregate<string, Type?>(options, FindMember))
            .FirstOrDefault(static type => type is not null);
    }

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "A trimmed property only gets no remark.")]
    private static Type? FindMember(Type? owner, string name) => typeof(IEnumerable).IsAssignableFrom(owner)
        ? owner.GetElementType() ?? owner.GenericTypeArguments.LastOrDefault()
        : owner?.GetProperties().FirstOrDefault(one => SettingPath.Comparer.Equals(one.Name, name))?.PropertyType;

    private static string? Describe(Type type, string? text)
    {
        if (text is null)
        {
            return type == typeof(bool) ? "false"
                : type.IsPrimitive || type.IsEnum || type == typeof(decimal) || type == typeof(TimeSpan) ? "0"
                : null;
        }

        type = Nullable.GetUnderlyingType(type) ?? type;

        // The binder throws for an invalid property, but silently omits an invalid item of a list or dictionary.
        if (text.Length > 0 && type.IsValueType && !CanConvert(type, text))
        {
            return $"nothing, because it is not a valid {type.Name}";
        }

        if (type == typeof(TimeSpan) && TimeSpan.TryParse(text, Invariant, out TimeSpan span))
        {
            return Describe(span);
        }

        bool isDate = type == typeof(DateTime) || type == typeof(DateTimeOffset) || type == typeof(DateOnly);
        return isDate && DateTimeOffset.TryParse(text, Invariant, out DateTimeOffset date)
            ? date.ToString(date.TimeOfDay == TimeSpan.Zero ? "d MMMM yyyy" : "d MMMM yyyy, HH:mm:ss", Invariant)
            : null;
    }

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "A trimmed converter only gets no remark.")]
    [UnconditionalSuppressMessage("Trimming", "IL2067", Justification = "A trimmed converter only gets no remark.")]
    private static bool CanConvert(Type type, string text)
    {
        try
        {
            TypeDescriptor.GetConverter(type).ConvertFromInvariantString(text);
            return true;
        }
        catch (Exception exception)
        {
            return exception is not (ArgumentException or FormatException);
        }
    }

    private static string Describe(TimeSpan span)
    {
        (double count, string unit) = Math.Abs(span.TotalSeconds) switch
        {
            >= TimeSpan.SecondsPerDay => (span.TotalDays, "day"),
            >= TimeSpan.SecondsPerHour => (span.TotalHours, "hour"),
            >= TimeSpan.SecondsPerMinute => (span.TotalMinutes, "minute"),
            _ => (span.TotalSeconds, "second"),
        };
        return string.Create(Invariant, $"{count:0.####} {unit}{(count == 1 ? "" : "s")}");
    }
}
