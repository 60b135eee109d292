namespace NodeGroups;

/// <summary>Converts a <see cref="ScheduleId"/> to and from JSON. The converter is applied automatically, so you need
/// not register it.</summary>
public sealed class ScheduleIdJsonConverter() : TextJsonConverter<ScheduleId>("The ID of a schedule")
{
    /// <inheritdoc/>
    protected override bool TryParse(string? text, out ScheduleId value) => ScheduleId.TryParse(text, null, out value);
}
