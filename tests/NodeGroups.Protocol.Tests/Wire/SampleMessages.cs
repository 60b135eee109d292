using NodeGroups.Protocol;

namespace NodeGroups.Tests.Wire;

/// <summary>At least one message of each kind, with values at the ends of their ranges.</summary>
internal static class SampleMessages
{
    private static readonly NodeId To = Frames.To;
    private static readonly NodeId Other = new(3, 4);
    private static readonly byte[] Payload = [1, 2, 3, 4, 5];

    public static IEnumerable<ProtocolMessage> All()
    {
        Member member = new(
            Other, "alpha", new NodeAddress("10.0.0.5", 7400), MemberStatus.Suspect, 300, ["a", "b.c"]);
        Member bare = new(To, string.Empty, NodeAddress.Loopback(1), MemberStatus.Left, uint.MaxValue, []);
        yield return new Ping(1, []);
        yield return new Ack(uint.MaxValue, [member, bare]);
        yield return new PingRequest(7, Other, [bare]);
        yield return new Nack(128, true, [member]);
        yield return new MemberUpdates([member, bare]);
        yield return new Sync(true, false, [member]);
        yield return new RumorMessage(
            "orders", Other, ulong.MaxValue, int.MaxValue, RumorKind.Invocation, "t:1", Payload);
        yield return new RumorMessage("orders", Other, 7, 2, RumorKind.Message, "t", Payload, 0x73);
        yield return new GossipControl("orders", GossipMessageKind.Graft, NodeId.None, 0, 3, ulong.MaxValue);
        yield return new GossipDigest("orders", true, [new(Other, 1, 500, [ulong.MaxValue, 5]), new(To, 0, 0, [])]);
        yield return new GossipPull("orders", Other, [1, 128, ulong.MaxValue]);
        yield return new RumorMessage("orders", Other, 1, 1, RumorKind.LargeMessage, "t", Payload);
        yield return new GossipChunk("orders", Other, 300, ProtocolLimits.ChunksPerPayload - 1, Payload);
        yield return new GossipChunkPull("orders", Other, 1, true, [0, 128, ProtocolLimits.ChunksPerPayload - 1]);
        yield return new GossipChunkDigest("orders", Other, ulong.MaxValue, [ulong.MaxValue, 5]);
        yield return new CallRequest(1, default, "get", TimeSpan.FromSeconds(3), "00-ab-cd-01", Payload);
        yield return new CallRequest(9, "orders", "get", TimeSpan.Zero, string.Empty, default);
        yield return new CallReply(1, CallResult.HandlerFailed, "bad ü", default);
        yield return new CallReply(ulong.MaxValue, CallResult.Replied, string.Empty, Payload);
        yield return new CallCancel(300);
        yield return new LostMembers(
            [new(member.Address, TimeSpan.Zero), new(bare.Address, TimeSpan.FromSeconds(uint.MaxValue))]);
        yield return new GossipAges(
            "orders", Other, [new(1, TimeSpan.Zero), new(ulong.MaxValue, TimeSpan.FromMilliseconds(uint.MaxValue))]);
        yield return new RumorRun(
            new RumorMessage("orders", Other, 300, 2, RumorKind.Message, "prices", default, Route: 19),
            3,
            new byte[] { 2, 0, 7, 8, 0, 0, 1, 0, 9 });
        yield return new ReceiptRequest("orders", 128, 1152, 64);
        yield return new Receipt("orders", 1152);
        yield return new WatermarksRequest("orders");
        yield return new Watermarks("orders", true, [new DigestEntry(new NodeId(3, 4), 5, 9, [2])]);
        yield return new RumorTrace("orders", new NodeId(3, 4), 5, new("00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"));
        yield return new TableHash(0x0102030405060708, 1000);
        yield return new ClusterSample([member.Id, Other], [member.Address, bare.Address]);
        yield return new JoinQueued();
        yield return new RumorTrace("orders", new NodeId(3, 4), 5, new("00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-00")) { Count = 3 };
        TraceHeaders headers = new("vendor=1", "tenant=a%20b, plan=gold");
        yield return new RumorTrace("orders", Other, 5, new("00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01", headers));
        yield return new CallHeaders(300, headers);
        yield return new ChannelBatch("chat", 1, 2, 300, new byte[] { 7, 0, 0, 0, 42 });
    }
}
