namespace NodeGroups.Fuzzing;

/// <summary>All decoders of the library. The tests and the campaign use the same table.</summary>
internal static class DecoderTable
{
    public static IReadOnlyList<Decoder> All { get; } =
        [.. FrameDecoders.All, .. HandshakeDecoders.All, .. TextDecoders.All, .. ProcessDecoders.All,
            .. PayloadDecoders.All, .. ReportDecoders.All, .. ValueDecoders.All, .. ChannelDecoders.All];
}
