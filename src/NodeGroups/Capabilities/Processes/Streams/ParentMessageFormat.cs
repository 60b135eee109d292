using System.Globalization;

namespace NodeGroups.Processes;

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
