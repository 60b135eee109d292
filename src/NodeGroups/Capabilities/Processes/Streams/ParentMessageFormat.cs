using System.Globalization;

namespace NodeGroups.Processes;

/// <summary>Formats and parses a parent's message to its running child as one line of text.</summary>
internal sealed class ParentMessageFormat : LineFormat<ParentMessage>
{
    public static ParentMessageFormat Instance { get; } = new();

    protected override void Write(Fields fields, ParentMessage value) => fields
        .Add("introduced", value.Introduced ? "yes" : null)
        .Add("grace", value.Grace?.ToString("c", CultureInfo.InvariantCulture));

    protected override ParentMessage Read(Fields fields) => new()
    {
        Introduced = fields.Has("introduced"),
        Grace = fields.Find<TimeSpan>("grace"),
    };
}
