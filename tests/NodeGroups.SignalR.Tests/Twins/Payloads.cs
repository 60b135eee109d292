namespace NodeGroups.SignalR.Tests.Twins;

/// <summary>The kinds of argument that a message has.</summary>
internal enum Payload
{
    Text,
    Null,
    Nested,
    Bytes,

    /// <summary>Larger than a connection's buffer and a channel's batch.</summary>
    Large,

    /// <summary>More than 8 MiB in both protocols together, but not in one.</summary>
    OversizedTogether,

    /// <summary>More than 8 MiB in each protocol.</summary>
    Oversized,
    OnlyForJson,
    OnlyForMessagePack,
}

/// <summary>A value for each kind of argument.</summary>
internal static class Payloads
{
    private static readonly byte[] s_large = CreateBytes(100_000);
    private static readonly byte[] s_oversizedTogether = CreateBytes(4_000_000);

    public static string OversizedText { get; } = new('x', 8_500_000);

    public static object? ValueOf(Payload payload) => payload switch
    {
        Payload.Text => "Grüße \u001e \"😀\"",
        Payload.Null => null,
        Payload.Nested => new Dictionary<string, object?> { ["None"] = null, ["Numbers"] = new[] { 1, -2 } },
        Payload.Bytes => new byte[] { 0, 30, 255 },
        Payload.Large => s_large,
        Payload.OversizedTogether => s_oversizedTogether,
        Payload.Oversized => OversizedText,
        Payload.OnlyForJson => new PrivateRecord(7),
        Payload.OnlyForMessagePack => double.NaN,
        _ => throw new ArgumentOutOfRangeException(nameof(payload)),
    };

    private static byte[] CreateBytes(int count)
    {
        byte[] bytes = new byte[count];
        new Random(count).NextBytes(bytes);
        return bytes;
    }

    private sealed record PrivateRecord(int Number);
}
