using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Validates the entries of a group's replicated list of services and schedules (its ledger), whichever node
/// wrote them.</summary>
internal static class LedgerRules
{
    /// <summary>The size limit of a service's configuration and of a schedule's argument, in bytes of JSON.</summary>
    public const int ValueBytesLimit = 64 * 1024;

    /// <summary>Returns the name of an entry's service, or null.</summary>
    public static string? ServiceOf(LedgerEntry entry) =>
        entry.Key.StartsWith(LedgerEntry.ServicePrefix, StringComparison.Ordinal)
            ? entry.Key[LedgerEntry.ServicePrefix.Length..]
            : null;

    /// <summary>Returns the id of an entry's schedule, or null.</summary>
    public static ScheduleId? ScheduleOf(LedgerEntry entry) =>
        entry.Key.StartsWith(LedgerEntry.SchedulePrefix, StringComparison.Ordinal)
        && ScheduleId.TryParse(entry.Key[LedgerEntry.SchedulePrefix.Length..], null, out ScheduleId id) ? id : null;

    public static void ThrowIfTooLarge(JsonElement value, string parameterName)
    {
        if (!Fits(value))
        {
            throw new ArgumentException(
                $"The value has more than {ValueBytesLimit} bytes of JSON. Every member stores a copy, so pass the "
                + "location of the data instead.",
                parameterName);
        }
    }

    /// <summary>Returns whether an entry is valid. Never throws, as one message may hold many invalid
    /// entries.</summary>
    public static bool IsValid([NotNullWhen(true)] LedgerEntry? entry) =>
        entry is { Key: not null, Version: > 0, Writer.IsNone: false, Age.Ticks: >= 0 }
        && (entry.Service, entry.Schedule) switch
        {
            (null, null) => ServiceOf(entry) is not null || ScheduleOf(entry) is not null,
            ({ } service, null) => NameRules.IsValid(service.Name) && ServiceOf(entry) == service.Name
                && Fits(service.Configuration),
            (null, { } schedule) => ScheduleOf(entry) == schedule.Id && IsValid(schedule),
            _ => false,
        };

    /// <exception cref="CallRefusedException">The entry is not valid.</exception>
    public static void ThrowIfInvalid([NotNull] LedgerEntry? entry)
    {
        if (!IsValid(entry))
        {
            throw new CallRefusedException(
                CallResult.BadArgument, "The service or schedule has an invalid name, version, time or value.");
        }
    }

    private static bool IsValid(ScheduleData schedule) =>
        NameRules.IsValid(schedule.Name) && !ReservedNames.Contains(schedule.Name)
        && new ScheduleOptions { Delay = schedule.Delay, RunTimeout = schedule.RunTimeout }.IsValid(schedule.Interval)
        && (schedule.Key is null || (NameRules.IsValid(schedule.Key) && ScheduleId.OfKey(schedule.Key) == schedule.Id))
        && Enum.IsDefined(schedule.Kind) && Fits(schedule.Value);

    private static bool Fits(JsonElement value) =>
        value.ValueKind == JsonValueKind.Undefined || JsonSize.Of(value) <= ValueBytesLimit;
}
