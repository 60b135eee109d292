namespace NodeGroups;

/// <summary>Replaces control characters, which could forge log entries or control a terminal.</summary>
internal static class PrintableText
{
    public static string From(string text) =>
        text.AsSpan().ContainsAnyInRange('\u0000', '\u001f') || text.AsSpan().ContainsAnyInRange('\u007f', '\u009f')
            ? string.Concat(text.Select(static c => c == '\t' ? ' ' : char.IsControl(c) ? '\ufffd' : c))
            : text;
}
