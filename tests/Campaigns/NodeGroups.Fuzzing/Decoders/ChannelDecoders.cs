using NodeGroups.Channels;

namespace NodeGroups.Fuzzing;

/// <summary>The messages of channels.</summary>
internal static class ChannelDecoders
{
    public static IReadOnlyList<Decoder> All { get; } =
    [
        PayloadDecoders.Of(
            "channels-send",
            ChannelMethods.Send.RequestFormat,
            [
                new ChannelRequest("chat", ChannelRequestKind.Greeting, 1, 0, 0, "alpha"u8.ToArray()),
                new ChannelRequest("chat", ChannelRequestKind.Batch, 1, 2, 7, new byte[] { 7, 0, 0, 0, 42 }),
                new ChannelRequest("chat", ChannelRequestKind.PipelinedBatch, 1, 2, 8, new byte[] { 7, 0, 0, 0, 43 }),
                new ChannelRequest("chat", ChannelRequestKind.Goodbye, 1, 2, 8, default),
                new ChannelRequest("chat", ChannelRequestKind.Poll, 1, 2, 9, default),
            ]),
        PayloadDecoders.Of(
            "channels-sent",
            ChannelMethods.Send.ReplyFormat,
            [
                new(ChannelReplyStatus.Open, 2, 8, 100),
                new(ChannelReplyStatus.Open, 2, NewMembers: [new NodeId(1, 2)]) { AllowsStreaming = true },
            ]),
    ];
}
