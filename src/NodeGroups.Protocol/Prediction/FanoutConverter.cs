namespace NodeGroups.Protocol;

/// <summary>Converts a string, such as a configuration value, to a <see cref="Fanout"/>.</summary>
internal sealed class FanoutConverter : TextConverter<Fanout>
{
    protected override Fanout Read(string text) => Fanout.Parse(text);
}
