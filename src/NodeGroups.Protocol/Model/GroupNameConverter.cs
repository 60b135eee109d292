namespace NodeGroups.Protocol;

/// <summary>Converts a string, such as a configuration value, to a <see cref="GroupName"/>.</summary>
internal sealed class GroupNameConverter : TextConverter<GroupName>
{
    protected override GroupName Read(string text) => new(text);
}
