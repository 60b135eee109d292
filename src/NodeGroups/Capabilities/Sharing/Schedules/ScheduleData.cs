using System.Text.Json;

namespace NodeGroups;

/// <summary>A schedule on the wire.</summary>
internal sealed record ScheduleData(
    ScheduleId Id,
    ScheduleKind Kind,
    string Name,
    TimeSpan Interval,
    TimeSpan Delay,
    TimeSpan RunTimeout,
    JsonElement Value)
{
    /// <summary>Returns whether both do the same at the same interval, whenever they start.</summary>
    public bool IsSameAs(ScheduleData other) =>
        (Kind, Name, Interval, RunTimeout) == (other.Kind, other.Name, other.Interval, other.RunTimeout)
        && JsonEquality.AreEqual(Value, other.Value);

    /// <summary>Returns the schedule that starts after a time, and has the same runs from then on.</summary>
    public ScheduleData After(TimeSpan time) =>
        this with { Delay = time < Delay ? Delay - time : Interval - TimeSpan.FromTicks((time - Delay).Ticks % Interval.Ticks) };
}
